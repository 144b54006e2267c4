using Orleans.Runtime.MembershipService.SiloMetadata;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Security;
using OrleansMl.Core.Security.Tasks;
using OrleansMl.Platform;
using OrleansMl.Services.Operations;
using OrleansMl.Services.Work.Tokens;

namespace OrleansMl.Code.Running;

/// <summary>Decides whether the current caller may run code. Task and flow grains call it, so it covers every way to start code.</summary>
public sealed class CodeAccess(
    CodeSilo silo,
    IProjects projects,
    KeyRing keys,
    ISiloStatusOracle silos,
    ISiloMetadataCache metadata,
    TimeProvider time
) : ICodeAccess
{
    public string Require(string name)
    {
        if (!silo.IsEnabled && FindMetadata(SiloMetadataKeys.RunsCode) is null)
            throw new AccessRefusedException(
                HostPlatform.MissingSandbox
                    ?? "This cluster does not run scripts or notebooks. An operator can turn them on with the silo option Code:Enabled; see docs/operations/code-environments.md."
            );

        var json = CurrentOwner.Json ?? (silo.TrustsClients ? TaskOwner.Local.ToJson() : null);
        var project = projects.OwnerOf(name);
        var owner = string.IsNullOrEmpty(json) ? null : TaskOwner.FromJson(json);
        if (owner?.ToGrant().Has(Permission.RunCode, project) is not true)
            throw new AccessRefusedException(
                $"'{name}' runs code, so the caller needs one of these roles in project '{project}': {RolePermissions.RolesWith(Permission.RunCode)}. Regardless of roles, a running task cannot use its token to submit code. Cross-site browser requests cannot submit code either."
            );

        owner.RequireValidKey(keys, time.GetUtcNow());
        return json!;
    }

    /// <summary>Returns the URL at which code reaches the cluster, preferably this silo's.</summary>
    /// <exception cref="UnavailableException">No silo has the role gateway.</exception>
    internal string FindGatewayUrl() =>
        FindMetadata(SiloMetadataKeys.GatewayUrl)
        ?? throw new UnavailableException(
            "Scripts and notebooks need a gateway to reach the cluster, but no silo with the role 'gateway' is running."
        );

    private string? FindMetadata(string key) =>
        silos
            .GetApproximateSiloStatuses(onlyActive: true)
            .Keys.OrderBy(other => !other.Equals(silos.SiloAddress))
            .Select(other => metadata.GetSiloMetadata(other).Metadata.GetValueOrDefault(key))
            .FirstOrDefault(value => value is not null);
}
