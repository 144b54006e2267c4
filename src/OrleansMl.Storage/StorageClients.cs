namespace OrleansMl.Storage;

/// <summary>
/// The clients that a host has passed explicitly, in place of settings. The results are typed <see cref="object"/>, so that Azure's
/// assemblies are loaded only if they are used.
/// </summary>
public sealed record StorageClients
{
    /// <summary>Returns an <c>NpgsqlDataSource</c>.</summary>
    public Func<IServiceProvider, object>? DataSource { get; init; }

    /// <summary>Returns a <c>BlobServiceClient</c>.</summary>
    public Func<IServiceProvider, object>? BlobService { get; init; }

    /// <summary>Returns a <c>TokenCredential</c>.</summary>
    public Func<IServiceProvider, object>? Credential { get; init; }
}
