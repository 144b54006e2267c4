namespace OrleansMl.Contracts.Connections;

/// <summary>The kind of server that a connection leads to.</summary>
[GenerateSerializer]
[Alias("oml.ConnectionType")]
public enum ConnectionType
{
    /// <summary>A PostgreSQL database.</summary>
    PostgreSql = 0,

    /// <summary>A MySQL or MariaDB database.</summary>
    MySql = 1,

    /// <summary>A Microsoft SQL Server database.</summary>
    SqlServer = 2,

    /// <summary>A bucket of Amazon S3 or a compatible server.</summary>
    S3 = 3,

    /// <summary>A container of Azure Blob Storage.</summary>
    AzureBlob = 4,
}
