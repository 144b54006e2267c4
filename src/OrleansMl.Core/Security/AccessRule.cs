using OrleansMl.Contracts.Trust;

namespace OrleansMl.Core.Security;

/// <summary>What an operation requires of its caller, at any entrance.</summary>
/// <param name="Any">The caller needs one of these permissions; <see cref="Permission.None"/> denies everyone.</param>
/// <param name="Target">How the operation's project is determined.</param>
/// <param name="Kind">The kind of resource, for <see cref="AccessTarget.Resource"/>.</param>
/// <param name="Models">How a caller that is limited to some models is treated.</param>
/// <param name="OwnerOnly">Whether a share is not enough, although the operation needs only Read or Predict.</param>
public readonly record struct AccessRule(
    Permission Any,
    AccessTarget Target,
    ResourceKind Kind,
    ClientScope Models,
    bool OwnerOnly
);
