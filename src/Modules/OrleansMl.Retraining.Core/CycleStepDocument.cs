using OrleansMl.Contracts.Documents;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Security;

namespace OrleansMl.Retraining.Core;

/// <summary>The arguments of a step of continuous training.</summary>
public record CycleStepDocument : IUsesResources
{
    [Key("A model with continuous training.")]
    [Text(DocumentTexts.Resource, 100, DocumentTexts.ResourcePattern)]
    public required string Model { get; init; }

    public IEnumerable<ResourceUse> GetUses() => [ResourceUse.Change(ResourceKind.Model, Model)];
}
