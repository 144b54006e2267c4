namespace OrleansMl.Core.Search;

/// <summary>A space with a name, and what is tried in it before anything is known.</summary>
/// <param name="Name">For people: <c>trees</c>.</param>
/// <param name="Space">What is tried.</param>
/// <param name="First">Values by key, in their order.</param>
public sealed record NamedSpace(
    string Name,
    SearchSpace Space,
    IReadOnlyList<IReadOnlyDictionary<string, string>> First
)
{
    /// <summary>Whether the time column is left out of the inputs. The members of an ensemble must agree in this.</summary>
    public bool OmitsTime { get; init; }

    /// <summary>The same, with what was best elsewhere tried behind the first of its own values.</summary>
    public NamedSpace After(IEnumerable<IReadOnlyDictionary<string, string>> past)
    {
        // A later release may try other keys.
        var keys = Space.Dimensions.Select(dimension => dimension.Path).ToHashSet();
        return this with
        {
            First =
            [
                .. First.Take(1),
                .. past.Where(values =>
                    keys.SetEquals(values.Keys) && !First.Any(own => !own.Except(values).Any())
                ),
                .. First.Skip(1),
            ],
        };
    }
}
