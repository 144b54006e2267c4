namespace OrleansMl.Storage.Operations;

/// <summary>A schema migration.</summary>
/// <param name="Version">The migration number, from 1.</param>
/// <param name="Finishing">Whether it is incompatible with the previous release, and so is deferred until the upgrade is declared finished.</param>
/// <param name="Sha256">The SQL's digest. An applied migration must never change.</param>
internal sealed record SqlMigration(
    int Version,
    string Name,
    bool Finishing,
    string Sql,
    string Sha256
);
