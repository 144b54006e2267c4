namespace OrleansMl.Storage.Blocks;

/// <summary>Moves the rows that release 0.8.0 or an earlier one stored into blocks. Several silos may do that at once.</summary>
internal interface IRowMigration
{
    /// <summary>Moves a bounded number of rows, each batch in one transaction.</summary>
    /// <returns>False if none was left.</returns>
    Task<bool> MoveSomeAsync(CancellationToken cancellationToken);
}
