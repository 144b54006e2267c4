using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Operations;
using OrleansMl.Federated.Core;
using OrleansMl.Federated.Rounds;
using OrleansMl.Federated.Selection;
using OrleansMl.Services.Operations;

namespace OrleansMl.Federated.Jobs;

/// <summary>The silo's services that a <see cref="RoundStateMachine"/> uses.</summary>
internal sealed record RoundServices(
    IRoundWork Work,
    IUpdateLedger Ledger,
    IArtifactReferences References,
    CohortDraws Draws,
    RoundCleanup Cleanup,
    ICatalog Catalog,
    [FromKeyedServices(ParticipatingSilos.Key)] IClusterMembershipService Membership,
    IOptions<FederatedOptions> Configured,
    TimeProvider Time,
    ClusterLinks? Links = null,
    IClusterUpgrade? Upgrade = null
)
{
    public FederatedOptions Options => Configured.Value;
}
