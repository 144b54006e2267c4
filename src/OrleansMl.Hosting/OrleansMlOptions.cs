using System.Security.Claims;
using Azure.Core;
using Azure.Storage.Blobs;
using Npgsql;
using OrleansMl.Gateway.Modules;
using OrleansMl.Hosting.Operations;
using OrleansMl.Storage;

namespace OrleansMl.Hosting;

/// <summary>The basic settings of OrleansMl in your own silo. A property that is null is read from <see cref="Configuration"/>.</summary>
public sealed class OrleansMlOptions
{
    /// <summary>
    /// The PostgreSQL connection string. OrleansMl keeps its tables and files in the schema <c>orleansml</c>, so it can share your
    /// database. Default: SQLite in <see cref="DataDirectory"/>, which supports only one silo.
    /// </summary>
    public string? ConnectionString { get; set; }

    /// <summary>
    /// A folder for caches, scratch files and the SQLite database, used only by this process. Default: <c>oml-data</c> in the working
    /// directory; with PostgreSQL, its first numbered subfolder that no other process uses.
    /// </summary>
    public string? DataDirectory { get; set; }

    /// <summary>
    /// The URL at which other silos, scripts and clients that discover gateways reach this process's API, including the prefix.
    /// Default: the application's first listen address that has a fixed port, followed by the prefix.
    /// </summary>
    public string? PublicUrl { get; set; }

    /// <summary>All other settings, such as <c>Security:ApiKeys</c>. Default: the application's section <c>OrleansMl</c>.</summary>
    public IConfiguration? Configuration { get; set; }

    /// <summary>
    /// Signs your application's users in to the API and the console. It is called for each authenticated request, and returns null for a
    /// user without access. Setting it turns authentication on.
    /// </summary>
    public Func<ClaimsPrincipal, OrleansMlUser?>? MapUser { get; set; }

    /// <summary>Whether the cluster's silos share one SQLite file, which works only within one process.</summary>
    internal bool SharesProcess { get; set; }

    /// <summary>Only tests choose other modules.</summary>
    internal SiloModules Modules { get; set; } = ProductModules.All;

    internal StorageClients Clients { get; private set; } = new();

    internal string? BlobContainer { get; private set; }

    /// <summary>
    /// Uses the PostgreSQL database of your data source, instead of <see cref="ConnectionString"/>. OrleansMl opens its own connections
    /// with the data source's connection string, password provider and TLS callback. It never uses your pool or connection initializer.
    /// </summary>
    /// <param name="dataSource">Returns the data source, for example from the application's services. You keep owning it.</param>
    public void UsePostgreSql(Func<IServiceProvider, NpgsqlDataSource> dataSource)
    {
        ArgumentNullException.ThrowIfNull(dataSource);
        Clients = Clients with { DataSource = dataSource };
    }

    /// <summary>Stores artifacts in Azure Blob Storage, with your client's credential, retries and timeouts. Connections never use it.</summary>
    /// <param name="client">Returns the client, for example from the application's services.</param>
    /// <param name="container">The name of an existing container.</param>
    public void UseBlobStorage(Func<IServiceProvider, BlobServiceClient> client, string container)
    {
        ArgumentNullException.ThrowIfNull(client);
        ArgumentException.ThrowIfNullOrWhiteSpace(container);
        Clients = Clients with { BlobService = client };
        BlobContainer = container;
    }

    /// <summary>
    /// Makes your credential the silo's Microsoft Entra identity, instead of <c>Storage:Entra:Credential</c>. It is used only where the
    /// settings ask for that identity, such as <c>Storage:Database:UseEntra</c>.
    /// </summary>
    /// <param name="credential">Returns the credential, for example from the application's services.</param>
    public void UseEntraCredential(Func<IServiceProvider, TokenCredential> credential)
    {
        ArgumentNullException.ThrowIfNull(credential);
        Clients = Clients with { Credential = credential };
    }
}
