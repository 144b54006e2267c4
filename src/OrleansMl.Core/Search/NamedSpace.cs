namespace OrleansMl.Core.Search;

/// <summary>A named search space with its initial trials.</summary>
/// <param name="Name">A display name, such as <c>trees</c>.</param>
/// <param name="First">Values by key, in their order. They may also override keys that are otherwise fixed.</param>
public sealed record NamedSpace(
    string Name,
    SearchSpace Space,
    IReadOnlyList<IReadOnlyDictionary<string, string>> First
)
{
    /// <summary>The model family, which the spaces with and without the time column share.</summary>
    public string Family { get; init; } = Name;

    /// <summary>How many trials of this space must be known before the sampler learns from them. A good portfolio needs few.</summary>
    internal int StartupTrials { get; init; } = ParzenSampler.DefaultStartupTrials;

    /// <summary>Whether the time column is left out of the inputs. The members of an ensemble must agree in this.</summary>
    public bool OmitsTime { get; init; }

    /// <summary>The features of the free-text columns. The members of an ensemble must agree in this too.</summary>
    internal TextFeatures Text { get; init; }

    /// <summary>Whether all its initial trials come before those of the other spaces.</summary>
    internal bool IsLeading { get; init; }

    /// <summary>Returns a copy that tries earlier searches' best values right after its own first trial.</summary>
    public NamedSpace After(IEnumerable<IReadOnlyDictionary<string, string>> past)
    {
        // A later release may tune different keys.
        var keys = Space.Dimensions.Select(dimension => dimension.Path).ToHashSet();
        return this with
        {
            First =
            [
                .. First.Take(1),
                .. past.Select(values => values.Where(v => keys.Contains(v.Key)).ToDictionary())
                    .Where(values =>
                        values.Count == keys.Count && !First.Any(own => !own.Except(values).Any())
                    ),
                .. First.Skip(1),
            ],
        };
    }
}
