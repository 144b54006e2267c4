using OrleansMl.Contracts.Trust;

namespace OrleansMl.Core.Security;

/// <summary>A resource that a task or definition names, and what it does with it.</summary>
/// <param name="Kind">The resource's kind.</param>
/// <param name="Name">Its name, without a version or alias.</param>
public readonly record struct ResourceUse(ResourceKind Kind, string Name, ResourceAccess Access)
{
    /// <summary>Whether the user also works if the resource does not exist.</summary>
    public bool IsOptional { get; init; }

    /// <summary>Whether the resource is written.</summary>
    public bool IsWrite => Access is ResourceAccess.Change or ResourceAccess.Store;

    /// <summary>Creates a read of <c>name</c> or <c>name@version</c>.</summary>
    public static ResourceUse Read(ResourceKind kind, string reference) =>
        new(kind, NameOf(reference), ResourceAccess.Read);

    /// <summary>Creates a change of <c>name</c> or <c>name@version</c>.</summary>
    public static ResourceUse Change(ResourceKind kind, string reference) =>
        new(kind, NameOf(reference), ResourceAccess.Change);

    /// <summary>Creates a write of the resource's next version.</summary>
    public static ResourceUse Store(ResourceKind kind, string name) =>
        new(kind, name, ResourceAccess.Store);

    /// <summary>Describes the resource for a message: <c>dataset 'shop.orders'</c>.</summary>
    public override string ToString() => $"{Kind.Noun()} '{Name}'";

    private static string NameOf(string reference) =>
        reference.IndexOf('@', StringComparison.Ordinal) is >= 0 and var at
            ? reference[..at]
            : reference;
}
