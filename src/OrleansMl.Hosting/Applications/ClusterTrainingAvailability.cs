using Orleans.Runtime.MembershipService.SiloMetadata;
using OrleansMl.Contracts;
using OrleansMl.Core.Operations;
using OrleansMl.Services.Training;

namespace OrleansMl.Hosting.Applications;

/// <summary>Decides by the silos' metadata, because a silo that has just started has not reported its slots yet.</summary>
internal sealed class ClusterTrainingAvailability(
    ISiloStatusOracle silos,
    ISiloMetadataCache metadata
) : ITrainingAvailability
{
    public void Require()
    {
        if (silos.GetApproximateSiloStatuses(onlyActive: true).Keys.Any(MayTrain))
            return;

        throw new ConflictException(
            "No silo in the cluster can train. Add the NuGet package OrleansMl.Training for your platform (for example, OrleansMl.Training.linux-x64) to an application that has the role 'train'."
        );
    }

    // The key is missing until a silo's metadata arrives.
    private bool MayTrain(SiloAddress silo) =>
        metadata.GetSiloMetadata(silo).Metadata.GetValueOrDefault(SiloMetadataKeys.Accelerators)
            is not "";
}
