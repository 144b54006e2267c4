using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Security;

namespace OrleansMl.Federated.Core.Simulation;

/// <summary>The document of a task that simulates a job's devices on compute slots. Only a gateway submits it, after checking the caller's access.</summary>
/// <param name="Simulation">The text of a <see cref="SimulationSpec"/>.</param>
/// <param name="Job">The name of the job, which exists.</param>
/// <param name="Dataset">The version that holds the examples.</param>
/// <param name="Labels">The devices' labels, including their project and those of an enrolment token.</param>
/// <param name="Fleet">The name that identifies the devices in their project; null for the task's ID.</param>
public sealed record SimulationTask(
    string Simulation,
    string Job,
    DatasetVersionId Dataset,
    IReadOnlyDictionary<string, string> Labels,
    string? Fleet
) : IUsesResources
{
    /// <summary>The task's kind.</summary>
    public const string Kind = "simulate";

    /// <inheritdoc/>
    public IEnumerable<ResourceUse> GetUses() =>
        [
            ResourceUse.Change(ResourceKind.FederatedJob, Job),
            ResourceUse.Read(ResourceKind.Dataset, Dataset.Name),
        ];
}
