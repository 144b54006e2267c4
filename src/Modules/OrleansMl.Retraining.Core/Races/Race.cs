using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Outcomes;
using OrleansMl.Core.Outcomes.Races;
using OrleansMl.Core.Training.Evaluators;
using OrleansMl.Core.Training.Metrics;
using static System.FormattableString;

namespace OrleansMl.Retraining.Core.Races;

/// <summary>
/// Scores the served predictions against doing nothing: a constant, and the first version. Promotions only compare neighboring versions,
/// each on a few rows, so a loop could otherwise get worse step by step.
/// </summary>
/// <remarks>
/// All three predict without knowing the outcome, so no row needs to be held out. The constant is the one that was known when the
/// prediction was made. Each row discounts the earlier ones, so the memory is a number of rows, however they are divided into cycles and
/// however long those take.
/// </remarks>
public sealed class Race
{
    private const int MaxScoredByFirst = 2_000;
    private const int KeptConstants = 12;

    // The memory is a quarter of the dataset, which is about five cycles. It needs enough rows of a rare class.
    private const int DatasetsPerMemory = 4;
    private const int MinMemory = 1_000;
    private const int MaxMemory = 25_000;

    private readonly Cycle _cycle;

    public Race(Cycle cycle)
    {
        _cycle = cycle;
        Loss = new(cycle.Champion);
        State = Follow(cycle);
    }

    /// <summary>The stored state, with empty tallies if a replacement, a rollback or a training of the user's has ended their champions.</summary>
    public RaceState State { get; }

    public RaceLoss Loss { get; }

    public RetrainedTask Task => _cycle.Champion;

    /// <summary>The number of later rows after which a row weighs 1/e.</summary>
    public long Memory => Math.Clamp(_cycle.State.Rows / DatasetsPerMemory, MinMemory, MaxMemory);

    /// <summary>Returns the positions of the new outcomes that the first version must predict.</summary>
    public int[] ChooseSample(IReadOnlyList<OutcomeRow> sound)
    {
        int[] counted = [.. Enumerable.Range(0, sound.Count).Where(row => Counts(sound[row]))];
        var size = Math.Min(counted.Length, MaxScoredByFirst);
        return [.. Enumerable.Range(0, size).Select(i => counted[(long)i * counted.Length / size])];
    }

    /// <summary>Returns the constant as it was known at some times, oldest first. The first stands for all earlier times.</summary>
    /// <param name="served">Any prediction of the model, for its spelling of the classes.</param>
    internal List<KnownConstant> FindConstants(DatasetManifest rows, PredictedValue served) =>
        State.Constants is []
            ? [KnownConstant.Of(_cycle.Champion, rows, served)]
            : [.. State.Constants];

    /// <summary>Returns the state after some newly collected outcomes.</summary>
    /// <param name="sound">At least one, in the order of their predictions.</param>
    /// <param name="rows">The dataset without them.</param>
    /// <param name="ofFirst">The first version's predictions by the positions of <see cref="ChooseSample"/>; null if it may not be restored.</param>
    public RaceState Add(
        IReadOnlyList<OutcomeRow> sound,
        DatasetManifest rows,
        IReadOnlyDictionary<int, PredictedValue>? ofFirst,
        DateTimeOffset now
    )
    {
        var task = _cycle.Champion;
        var weighted = sound.Select(row => (Row: row, Weight: Loss.WeightOf(row))).ToList();
        var counted = weighted.FindAll(each => Counts(each.Row));
        var discount = Math.Exp(-1.0 / Memory);
        var constants = FindConstants(rows, sound[0].Prediction.Value);
        var predictions = constants.ConvertAll(constant => constant.Predict(task));
        var againstConstant = Loss.RatesConstants
            ? State.AgainstConstant.Add(
                counted.Select(each => Score(each, ConstantAt(each.Row.Prediction.At))),
                discount
            )
            : new();

        // A sampled row stands for those that were left out.
        var stride = (double)counted.Count / Math.Max(1, ofFirst?.Count ?? 0);
        var againstFirst = ofFirst is null
            ? new()
            : State.AgainstFirst.Add(
                ofFirst
                    .OrderBy(each => each.Key)
                    .Select(each =>
                        Score(
                            (weighted[each.Key].Row, stride * weighted[each.Key].Weight),
                            each.Value
                        )
                    ),
                Math.Pow(discount, stride)
            );
        return State with
        {
            Constants = Thin([.. constants, constants[^1].Add(task, rows, weighted, now)]),
            AgainstConstant = againstConstant,
            AgainstFirst = againstFirst,
            Rule = _cycle.Policy.HasRule ? State.Rule.Add(task, sound, Counts, discount) : new(),
        };

        PredictedValue ConstantAt(DateTimeOffset time) =>
            predictions[constants.FindLastIndex(constant => constant.Since <= time)];

        (double, double, double) Score(
            (OutcomeRow Row, double Weight) outcome,
            PredictedValue rival
        ) =>
            (
                Loss.Of(outcome.Row.Prediction.Value, outcome.Row.Truth!.Value),
                Loss.Of(rival, outcome.Row.Truth.Value),
                outcome.Weight
            );
    }

    /// <summary>Returns the rivals that are clearly better, and were better on the newest rows too. The best comes first.</summary>
    public IReadOnlyList<Defeat> FindDefeats() =>
        _cycle.Champion.IsRule
            ? []
            :
            [
                .. FindLosses()
                    .Append(_cycle.Policy.HasRule ? State.Rule.FindDefeat(_cycle.Champion) : null)
                    .OfType<Defeat>()
                    .OrderBy(defeat => defeat.Rival / defeat.Served),
            ];

    private Defeat[] FindLosses() =>
        [
            .. from rival in Rivals
            where rival.Tally.IsStillBehind && rival.Tally.IsLost(Loss)
            let losses = rival.Tally.FindLosses(Loss)!.Value
            select new Defeat(
                rival.Kind,
                losses.Served,
                losses.Rival,
                Invariant(
                    $"the served {MetricCatalog.WordsOf(Loss.Metric.Name)} on recent outcomes is {losses.Served:G3}, against {losses.Rival:G3} for {rival.Name}"
                )
            ),
        ];

    /// <summary>Says by how much the served predictions are ahead; null if too few were scored.</summary>
    public string? Describe()
    {
        List<string> leads =
        [
            .. from rival in Rivals
            let lead = rival.Tally.FindLead(Loss)
            where lead is not null
            // The first version ties with itself while it serves.
            where rival.Kind is ReplacementKind.Constant || Math.Round(lead.Value, 3) != 0
            select Invariant(
                $"{100 * Math.Abs(lead.Value):0.0}% {(lead < 0 ? "above" : "below")} that of {rival.Name}"
            ),
        ];
        return leads is []
            ? null
            : $"The served {MetricCatalog.WordsOf(Loss.Metric.Name)} is {string.Join(", and ", leads)}.";
    }

    private (ReplacementKind Kind, string Name, RaceTally Tally)[] Rivals =>
        [
            (ReplacementKind.Constant, "a constant", State.AgainstConstant),
            (ReplacementKind.FirstVersion, Invariant($"version {State.First}"), State.AgainstFirst),
        ];

    private static RaceState Follow(Cycle cycle)
    {
        var race = cycle.State.Race;
        if (cycle.OwnTrainings.FirstOrDefault() is { } own && own.To != race.First)
            race = new() { First = own.To, Since = own.From is null ? default : own.At };

        return cycle.Moves.FirstOrDefault(EndsTallies) is { } last && last.At > race.Since
            ? race with
            {
                Since = last.At,
                AgainstConstant = new(),
                AgainstFirst = new(),
                Rule = new() { Known = race.Rule.Known },
                Promoted = last.To == race.Replacement?.Version ? race.Replacement : null,
            }
            : race;

        bool EndsTallies(AliasChange move) =>
            move.To < move.From
            || move.To == race.Replacement?.Version
            || cycle.State.Versions.Any(each => each.IsFallback && each.Version == move.From);
    }

    // Recent predictions need recent constants, and the constant changes less as it knows more rows. The first stands for all earlier times.
    private static List<KnownConstant> Thin(List<KnownConstant> constants)
    {
        if (constants.Count > KeptConstants)
            constants.RemoveAt(
                Enumerable
                    .Range(1, constants.Count - 2)
                    .MinBy(i =>
                        (constants[i + 1].Weight - constants[i - 1].Weight)
                        / (1 + constants[^1].Weight - constants[i].Weight)
                    )
            );
        return constants;
    }

    private bool Counts(OutcomeRow row) =>
        row.Prediction.IsServed
        && row.Prediction.At >= State.Since
        && !_cycle.State.Rule.Versions.Contains(row.Prediction.Version);
}
