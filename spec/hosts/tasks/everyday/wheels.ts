import { sh } from '../../../../lib/index.ts';

export const WHEELS = '/opt/zzwheels';
export const VENV = '/opt/zzvenv';
export const OFFLINE = ['--no-index', '--find-links', WHEELS];

/** `Zz_App` 1.0 and 2.0, whose extra `more` needs `zzmore`. */
export const makeWheels = sh`mkdir -p ${WHEELS}; python3 -c '
import sys, zipfile
for name, version in [("Zz_App", "1.0"), ("Zz_App", "2.0"), ("zzmore", "1.0")]:
    info = f"{name}-{version}.dist-info/"
    extra = "Provides-Extra: more\nRequires-Dist: zzmore; extra == \"more\"\n"
    with zipfile.ZipFile(f"{sys.argv[1]}/{name}-{version}-py3-none-any.whl", "w") as wheel:
        wheel.writestr(info + "METADATA", f"Metadata-Version: 2.1\nName: {name}\nVersion: {version}\n{extra}")
        wheel.writestr(info + "WHEEL", "Wheel-Version: 1.0\nRoot-Is-Purelib: true\n")
        wheel.writestr(info + "RECORD", "".join(f"{info}{file},,\n" for file in ["METADATA", "WHEEL", "RECORD"]))
' ${WHEELS}`;

const SITE = sh`${VENV}/lib/python3*/site-packages`;

/** An environment with only this version. Its creation takes seconds, so cases share it. */
export const withApp = (version: string) => sh`${makeWheels}
[ -d ${VENV} ] || python3 -m venv ${VENV}
rm -rf ${SITE}/[Zz]z*; unzip -q ${WHEELS}/Zz_App-${version}-* -d ${SITE}`;

export const listApps = sh`echo $(ls ${SITE} | sed -n '/^[Zz]z/s/.dist-info//p')`;
