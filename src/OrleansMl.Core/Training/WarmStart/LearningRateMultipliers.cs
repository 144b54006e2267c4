using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.FineTuning;

namespace OrleansMl.Core.Training.WarmStart;

/// <summary>Per-parameter learning rate multipliers and the unfreezing schedule.</summary>
/// <param name="config">The multipliers by part.</param>
/// <param name="graph">The parameters of an imported graph, which belong to parts by their paths.</param>
public sealed class LearningRateMultipliers(
    StartConfig config,
    IEnumerable<GraphWeight>? graph = null
)
{
    /// <summary>The keyword for the encoders and combiner together.</summary>
    public const string Trunk = "trunk";

    private const string Heads = "heads";
    private const string Inputs = "inputs";

    private readonly Dictionary<string, GraphWeight> _graph = (graph ?? []).ToDictionary(weight =>
        weight.Name
    );

    /// <summary>Returns a parameter's multiplier in a one-based epoch; 0 means frozen.</summary>
    public double Of(string parameter, int epoch)
    {
        var part = config
            .Rates.Where(rate =>
                _graph.TryGetValue(parameter, out var weight)
                    ? Covers(rate.Key, weight)
                    : Covers(rate.Key, parameter)
            )
            .OrderByDescending(rate => rate.Key == Trunk ? 0 : rate.Key.Length)
            .FirstOrDefault();
        return part.Key is null || (part.Value == 0 && epoch > config.ThawAfter) ? 1 : part.Value;
    }

    /// <summary>Returns how many epochs a parameter stays frozen before it is trained; 0 if it is never unfrozen.</summary>
    public int FrozenEpochs(string parameter) => Of(parameter, 1) == 0 ? config.ThawAfter ?? 0 : 0;

    /// <summary>Checks whether a configured part name covers a parameter.</summary>
    public static bool Covers(string part, string parameter)
    {
        ArgumentNullException.ThrowIfNull(parameter);
        return part == Trunk ? !IsPrefix(Heads, parameter) : IsPrefix(part, parameter);
    }

    /// <summary>Returns whether a part has a parameter of an imported graph, whose final layer counts as a head.</summary>
    public static bool Covers(string part, GraphWeight weight)
    {
        ArgumentNullException.ThrowIfNull(weight);
        return part switch
        {
            Trunk => !weight.IsHead,
            Heads => weight.IsHead,
            _ => IsPrefix(part, weight.Path) || part == weight.Name,
        };
    }

    /// <summary>Lists a network's valid part names.</summary>
    public static IReadOnlyList<string> NamesOf(ModelPlan plan)
    {
        ArgumentNullException.ThrowIfNull(plan);
        return
        [
            Trunk,
            Inputs,
            .. plan.Inputs.Select(input => $"{Inputs}.{input.Name}"),
            ParameterNames.Combiner,
            Heads,
            .. plan.Heads.Select(head => ParameterNames.Head(head.Name)),
        ];
    }

    private static bool IsPrefix(string part, string name) =>
        name.StartsWith(part, StringComparison.Ordinal)
        && (name.Length == part.Length || name[part.Length] is '.' or '/');
}
