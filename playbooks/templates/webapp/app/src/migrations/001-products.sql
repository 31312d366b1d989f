CREATE TABLE products (name text NOT NULL);
INSERT INTO products VALUES ('tea');
