namespace OrleansMl.Core.Operations;

/// <summary>Names of the grain storage providers that a silo registers.</summary>
public static class GrainStorageNames
{
    /// <summary>The provider for all grain state. It must serialize with System.Text.Json using <see cref="Contracts.ContractsJson"/>.</summary>
    public const string Default = "oml";
}
