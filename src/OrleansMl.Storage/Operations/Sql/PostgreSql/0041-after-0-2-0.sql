-- Changes no table. Its row in oml_migration records whether silos of release 0.2.0 may still run: see IClusterUpgrade.Since020.
SELECT 1;
