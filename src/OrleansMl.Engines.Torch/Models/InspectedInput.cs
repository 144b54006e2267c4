using OrleansMl.Core.Training.Architectures;

namespace OrleansMl.Engines.Torch.Models;

/// <summary>The features that one continuous tensor stands for.</summary>
/// <param name="First">The position of the first one among the plan's inputs.</param>
/// <param name="Features">The features, which are consecutive.</param>
/// <param name="HasTokens">Whether the tensor holds one embedding for each element of a vector.</param>
internal sealed record InspectedInput(
    int First,
    IReadOnlyList<InputPlan> Features,
    bool HasTokens = false
);
