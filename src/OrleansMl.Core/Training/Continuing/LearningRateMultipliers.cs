using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration;

namespace OrleansMl.Core.Training.Continuing;

/// <summary>Which share of the learning rate each parameter has, and when frozen ones are trained too.</summary>
public sealed class LearningRateMultipliers(StartConfig config)
{
    /// <summary>The word for encoders and combiner together.</summary>
    public const string Trunk = "trunk";

    private const string Heads = "heads";
    private const string Inputs = "inputs";

    /// <summary>Its share in an epoch, from 1; 0: it stays as it is.</summary>
    public double Of(string parameter, int epoch)
    {
        var part = config
            .Rates.Where(rate => Covers(rate.Key, parameter))
            .OrderByDescending(rate => rate.Key == Trunk ? 0 : rate.Key.Length)
            .FirstOrDefault();
        return part.Key is null || (part.Value == 0 && epoch > config.ThawAfter) ? 1 : part.Value;
    }

    /// <summary>Returns how many epochs a parameter stays frozen before it is trained; 0 if it is never unfrozen.</summary>
    public int FrozenEpochs(string parameter) => Of(parameter, 1) == 0 ? config.ThawAfter ?? 0 : 0;

    /// <summary>Whether a part, as a configuration names it, has a parameter.</summary>
    public static bool Covers(string part, string parameter)
    {
        ArgumentNullException.ThrowIfNull(parameter);
        return part == Trunk
            ? !Covers(Heads, parameter)
            : parameter.StartsWith(part, StringComparison.Ordinal)
                && (parameter.Length == part?.Length || parameter[part!.Length] == '.');
    }

    /// <summary>The parts that a network can be named by.</summary>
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
}
