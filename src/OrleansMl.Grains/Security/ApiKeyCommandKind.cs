using OrleansMl.Services.Security;

namespace OrleansMl.Grains.Security;

/// <summary>The operation that a command performed on its key.</summary>
[GenerateSerializer]
[Alias("oml.ApiKeyCommandKind")]
internal enum ApiKeyCommandKind
{
    /// <summary>The command was stored before kinds were recorded.</summary>
    Unknown = 0,
    Create = 1,
    Rotate = 2,
    Revoke = 3,
    Limit = 4,

    /// <summary>The command changed a project, not a key.</summary>
    Project = 5,
}
