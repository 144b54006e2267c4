namespace OrleansMl.Core.Operations;

/// <summary>The roles that a silo can have.</summary>
public static class SiloRoles
{
    /// <summary>Serves HTTP and gRPC.</summary>
    public const string Gateway = "gateway";

    /// <summary>Loads models and predicts.</summary>
    public const string Serve = "serve";

    /// <summary>Provides compute slots.</summary>
    public const string Train = "train";

    /// <summary>All roles, which is the default.</summary>
    public static IReadOnlyList<string> All { get; } = [Gateway, Serve, Train];
}
