// Checks the files that settings name. A reload only logs a file that the server can't use, and the next start fails.
import { type Script, sh } from '../../index.ts';
import { listedName } from './setting-definitions.ts';
import { literal, type Sql } from './sql.ts';

/** A file that the server would have to load, and can't. */
export interface UnusableFile {
  readonly name: string;
  readonly path: string;
  readonly reason: string;
}

const PEM_LABELS = {
  ssl_ca_file: 'CERTIFICATE',
  ssl_cert_file: 'CERTIFICATE',
  ssl_crl_file: 'CRL',
  ssl_dh_params_file: 'DH PARAMETERS',
  ssl_key_file: 'PRIVATE KEY',
};

/** The values of ALTER SYSTEM by the name of the setting; null for a reset. */
export type Values = Readonly<Record<string, string | null>>;

/** A query for the `name` and `value` of each configured setting at the next start, after these changes. */
export function nextSettings(values: Values): string {
  return `WITH own AS (SELECT ${listedName('key')} AS name, value FROM jsonb_each_text(${literal(JSON.stringify(values))})),
    files AS (SELECT ${listedName('name')} AS name, setting, seqno, sourcefile FROM pg_file_settings WHERE name IS NOT NULL)
  SELECT DISTINCT ON (name) name, value FROM (
    SELECT name, setting AS value, 1 AS rank, 0 AS seqno FROM pg_settings WHERE source = 'command line'
    UNION ALL SELECT name, value, 2, 0 FROM own WHERE value IS NOT NULL
    UNION ALL SELECT name, setting, 3, seqno FROM files WHERE name NOT IN (SELECT name FROM own) OR sourcefile NOT LIKE '%/postgresql.auto.conf'
    UNION ALL SELECT name, boot_val, 4, 0 FROM pg_settings WHERE name IN ('ssl_cert_file', 'ssl_key_file')) each ORDER BY name, rank, seqno DESC`;
}

/**
 * Sets psql's variables `unusable` to a list of {@link UnusableFile}, and `key` and `cert` to the checked paths, for the state
 * after a change. A setting is checked for its own file, and `ssl` for all files of TLS. Empty for other settings.
 * @param text undefined for a reset
 */
export function checkFiles(name: string, text: string | undefined): Sql {
  if (!/^(?:ssl|(?:ssl_\w+|hba|ident)_file)$/.test(name)) return [];
  const own = literal(name);
  const files = `WITH next AS (${nextSettings({ [name]: text ?? null })})
  SELECT name, CASE WHEN value LIKE '/%' THEN value ELSE current_setting('data_directory') || '/' || value END AS path FROM next
  WHERE (value <> '' OR name IN ('ssl_cert_file', 'ssl_key_file')) AND name ~ '_file$' AND (name = ${own} AND ${text !== undefined}
    OR name ~ '^ssl' AND ${own} IN (name, 'ssl') AND (SELECT lower(value) ~ '^(on|t|y|1)' FROM next WHERE name = 'ssl'))`;
  const read = `DECLARE file record; pem text; label text; unusable jsonb = '[]'; BEGIN
  FOR file IN ${files} LOOP BEGIN
    pem = encode(pg_read_binary_file(file.path), 'escape');
    label = ${literal(JSON.stringify(PEM_LABELS))}::jsonb ->> file.name;
    IF pem !~ ('-----END [A-Z0-9 ]*' || label) OR label IS NOT NULL AND pem ~ '-----BEGIN (?!.*-----END )' THEN
      RAISE 'it is not in PEM format, or has no complete %', label; END IF;
    IF file.name = 'ssl_key_file' AND pem ~ '(BEGIN |Proc-Type: 4,)ENCRYPTED' AND current_setting('ssl_passphrase_command') = '' THEN
      RAISE 'it has a passphrase, so remove that, or first set ssl_passphrase_command'; END IF;
    EXCEPTION WHEN OTHERS THEN unusable = unusable || (to_jsonb(file) || jsonb_build_object('reason', SQLERRM));
  END; END LOOP;
  PERFORM set_config('ts_play.unusable', unusable::text, true); END`;
  return [
    `DO ${literal(read)};`,
    `SELECT current_setting('ts_play.unusable') AS unusable, coalesce(max(path) FILTER (WHERE name = 'ssl_key_file'), '') AS key,
      coalesce(max(path) FILTER (WHERE name = 'ssl_cert_file'), '') AS cert FROM (${files}) files \\gset`,
  ];
}

/** SQL can't read a key's mode or compare it with the certificate, so that is done only on the server's own host. */
const KEY_FAULT = `if [ -n "$(find -L "$KEY" -prune -type f \\( -perm /037 -o -perm /040 ! -user 0 \\))" ]
then echo "others have access to it, so set its mode to 0600, or to 0640 if root owns it"
elif [ -n "$CERT" ] && own=$(openssl pkey -passin pass: -pubout -in "$KEY") && other=$(openssl x509 -noout -pubkey -in "$CERT") && [ "$own" != "$other" ]
then echo "it does not match the certificate $CERT"
fi 2>/dev/null`;

/** Prints the result of {@link checkFiles}. */
export const PRINT_UNUSABLE: Sql = [
  '\\setenv KEY :key',
  '\\setenv CERT :cert',
  `\\set fault \`${KEY_FAULT.replaceAll('\n', '; ')}\``,
  `SELECT jsonb_build_object('unusable', :'unusable'::jsonb || CASE WHEN :'fault' = '' OR :'found' <> :'started' THEN '[]'
    ELSE jsonb_build_array(jsonb_build_object('name', 'ssl_key_file', 'path', :'key', 'reason', :'fault')) END);`,
];

/** Fails for ciphers or a curve that the host's OpenSSL rejects. While TLS is off, the server can't judge them. */
export function requireKnownToOpenSsl(name: string, text: string | undefined): Script | undefined {
  if (text === undefined || (name !== 'ssl_ciphers' && name !== 'ssl_ecdh_curve')) return undefined;
  const test = name === 'ssl_ciphers' ? sh`ciphers -- ${text}` : sh`ecparam -noout -name ${text}`;
  const error = `OpenSSL rejects this ${name}, so the server would not start with TLS: correct the value`;
  return sh`! command -v openssl >/dev/null || openssl ${test} >/dev/null || { echo ${error} >&2; exit 1; }`;
}
