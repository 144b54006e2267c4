using OrleansMl.Contracts.Serving.Retraining;
using OrleansMl.Core.Monitoring.Quality;
using OrleansMl.Core.Outcomes;
using OrleansMl.Core.Outcomes.Delays;
using OrleansMl.Core.Outcomes.History;
using OrleansMl.Core.Training.Evaluators;
using OrleansMl.Core.Training.Tasks.Regression;
using OrleansMl.Retraining.Core.Rules;

namespace OrleansMl.Retraining.Core.Decisions;

/// <summary>Decides, from a sample of the stored predictions, which of them a cycle collects.</summary>
public sealed class Maturity
{
    private const int KeptCounts = 64;

    private readonly RetrainedTask _champion;
    private readonly RetrainingPolicy _policy;
    private readonly List<UnknownCount> _unknown;

    private Maturity(
        IReadOnlyList<StoredCase> cases,
        RetrainedTask champion,
        RetrainingPolicy policy,
        RetrainingState state,
        DateTimeOffset now
    )
    {
        _champion = champion;
        _policy = policy;
        _unknown = CountUnknown(state, now);
        DefaultBefore = QualityPolicies.MatureBefore(policy, now);

        // Another silo's clock may be ahead.
        KnownBy = cases.Select(each => each.Case.KnownAt).Append(now).Max()!.Value;

        cases = SelectEvidence(cases);
        cases = RuleCases.Fit(
            cases,
            champion,
            state.Rule,
            policy.DefaultOutcome is { } label ? (new(label, null), DefaultBefore) : null
        );
        Unreachable = policy.DefaultOutcome is { } outcome
            ? FindUnreachable(cases, new(outcome, null))
            : Unreachable.None;
        Delays = Estimate(cases, state, now);
    }

    public OutcomeDelays Delays { get; }

    /// <summary>Earlier predictions get the default outcome; <see cref="DateTimeOffset.MaxValue"/> if there is none.</summary>
    public DateTimeOffset DefaultBefore { get; }

    /// <summary>The outcomes of earlier predictions are collected.</summary>
    public DateTimeOffset Before =>
        Delays.MatureBefore < DefaultBefore ? Delays.MatureBefore : DefaultBefore;

    /// <summary>The estimate knows nothing of outcomes that arrive later, so those wait for the next cycle.</summary>
    public DateTimeOffset KnownBy { get; }

    public Unreachable Unreachable { get; }

    /// <param name="cases">The predictions that still accept outcomes, or a sample of them, oldest first.</param>
    public static Maturity Of(
        IReadOnlyList<StoredCase> cases,
        RetrainedTask champion,
        RetrainingPolicy policy,
        RetrainingState state,
        DateTimeOffset now
    ) => new(cases, champion, policy, state, now);

    /// <summary>Gives a mature outcome the weight that makes up for those like it that are never reported.</summary>
    public OutcomeRow Weigh(OutcomeRow row) =>
        row is { Truth: { } truth, Prediction.Reference: not LoggedPrediction.OfOpenRow }
            ? row with
            {
                Weight = Delays.WeightOf(Spell(truth, row.Prediction.Value), row.Prediction.At),
            }
            : row;

    /// <summary>Returns the state once the mature outcomes are collected.</summary>
    public RetrainingState ApplyTo(RetrainingState state, bool hasAddedRows = true) =>
        state with
        {
            Delays = Delays,
            Collecting = FailedCollections.Clear(state.Collecting) with
            {
                At = KnownBy,
                YoungFrom = Before < DefaultBefore ? Before : null,
                Unknown = _policy.DefaultOutcome is null ? [_unknown[^1]] : _unknown,
                SilenceAlert = Unreachable.Review(
                    state.Collecting.SilenceAlert,
                    _champion.Version.Id,
                    _policy,
                    hasAddedRows,
                    KnownBy
                ),
            },
        };

    /// <summary>
    /// Leaves out what the rows of a table would distort. Its open rows are the slow ones of their time. If it does not say when its labels
    /// arrived, so are the young rows whose arrival is known.
    /// </summary>
    private static List<StoredCase> SelectEvidence(IReadOnlyList<StoredCase> cases)
    {
        var lacksArrivals = cases.Any(each =>
            each
                is {
                    Reference: LoggedPrediction.OfYoungRow,
                    IsDefault: false,
                    Case: { Label: not null, KnownAt: null }
                }
        );
        return
        [
            .. cases
                .Where(each => each.Reference is not LoggedPrediction.OfOpenRow)
                .Select(each =>
                    lacksArrivals && each.Reference is LoggedPrediction.OfYoungRow
                        ? each with
                        {
                            Case = each.Case with { KnownAt = null },
                        }
                        : each
                ),
        ];
    }

    // The older counts become sparser, so that they span the model's whole life.
    private static List<UnknownCount> CountUnknown(RetrainingState state, DateTimeOffset now)
    {
        var known = state.Collecting.Unknown;
        return
        [
            .. known.Count == 0
                ? [new(now, state.Cycles == 0 ? 0 : state.UnknownOutcomes)]
                : known.Where(
                    (_, index) =>
                        known.Count < KeptCounts || index % 2 == 0 || index >= KeptCounts / 2
                ),
            new(now, state.UnknownOutcomes),
        ];
    }

    private Unreachable FindUnreachable(IReadOnlyList<StoredCase> cases, GroundTruth outcome)
    {
        var withoutKey =
            _policy.Key is not null
            && !cases.Any(each =>
                each is { LacksKey: true, IsDefault: false, Case.Label: not null }
            );

        // The predictions that were left out stay evidence, or the end of their period would pass for sound.
        var periods = new SilenceCheck(
            _champion.IsClassifier,
            outcome,
            DefaultBefore,
            _unknown
        ).FindLostPeriods([
            .. cases.Where(each => !(withoutKey && each.LacksKey)).Select(each => each.Case),
        ]);
        return new Unreachable(withoutKey, periods).Diagnose(
            cases,
            DefaultBefore,
            hasUnknownReports: _unknown[^1].Reports > _unknown[^2].Reports
        );
    }

    private OutcomeDelays Estimate(
        IReadOnlyList<StoredCase> cases,
        RetrainingState state,
        DateTimeOffset now
    ) =>
        OutcomeDelays.Estimate(
            [
                .. cases
                    .Where(each =>
                        !each.IsLeftOut
                        && !Unreachable.Contains(each.Case.PredictedAt, each.LacksKey)
                        && !state.Collecting.Faulty.Any(period =>
                            period.Contains(each.Case.PredictedAt)
                        )
                    )
                    .Select(each => Complete(each.Case)),
            ],
            now,
            new(_champion.IsClassifier, QualityPolicies.WaitOf(_policy), _policy.DefaultOutcome)
            {
                Labels = (_champion.Live.Evaluator as RegressionEvaluator)?.Labels,
            },
            state.Delays
        );

    /// <summary>Returns a case with the default outcome that it is about to get, and with one spelling for each class.</summary>
    private OutcomeCase Complete(OutcomeCase each)
    {
        var label =
            each.Label is null
            && _policy.DefaultOutcome is { } text
            && each.PredictedAt < DefaultBefore
                ? new GroundTruth(text, null)
                : each.Label;
        return each with { Label = label is { } known ? Spell(known, each.Served) : null };
    }

    private GroundTruth Spell(GroundTruth label, PredictedValue? served) =>
        _champion.IsClassifier && served is not null
            ? new(served.MatchClass(label.AsText()!), null)
            : label;
}
