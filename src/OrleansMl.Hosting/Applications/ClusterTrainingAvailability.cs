using OrleansMl.Contracts;
using OrleansMl.Services.Training;

namespace OrleansMl.Hosting.Applications;

/// <summary>Rejects runs in an application whose silos all lack the training package.</summary>
internal sealed class ClusterTrainingAvailability(TrainingSlots slots) : ITrainingAvailability
{
    public void Require()
    {
        if (slots.MayAnySiloTrain())
            return;

        throw new ConflictException(
            "No silo in the cluster can train. Add the NuGet package OrleansMl.Training for your platform (for example, OrleansMl.Training.linux-x64) to an application that has the role 'train'."
        );
    }
}
