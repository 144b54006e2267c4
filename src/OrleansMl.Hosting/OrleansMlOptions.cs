using OrleansMl.Hosting.Operations;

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
}
