namespace OrleansMl.Core.Connections;

/// <summary>The databases and buckets that only one project may use.</summary>
public sealed class ProjectSourceOptions
{
    /// <summary>The connections by name. Users add the project's prefix, as in <c>shop.warehouse</c>. Default: none.</summary>
    public IDictionary<string, ConnectionOptions> Connections { get; set; } =
        new Dictionary<string, ConnectionOptions>();
}
