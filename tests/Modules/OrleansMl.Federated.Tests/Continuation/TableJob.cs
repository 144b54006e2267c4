using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Federated;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Averaging;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Federated.Core.Configuration;
using OrleansMl.Federated.Core.Measurements;
using OrleansMl.Federated.Core.Rounds.SecondOrder;
using OrleansMl.Federated.Core.Selection;
using OrleansMl.Federated.Core.Tables;
using OrleansMl.Updates.Codecs;
using OrleansMl.Updates.Measurements;
using OrleansMl.Updates.Secure;

namespace OrleansMl.Federated.Tests.Continuation;

/// <summary>Runs a default job's statistics, ten rounds and evaluation with the cluster's logic, and without a cluster.</summary>
internal sealed class TableJob
{
    private const int Rounds = 10;
    private const int MaxCohort = 100;

    private readonly FederatedSpec _spec;
    private readonly Random _random = new(1);
    private readonly IReadOnlyList<Person> _trainers;
    private readonly IReadOnlyList<Person> _evaluators;
    private readonly Newton _newton;
    private readonly NewtonPrior? _prior;
    private readonly double[] _memory;
    private RoundTotals _totals = null!;

    /// <param name="features">The keys under <c>model</c>.</param>
    /// <param name="champion">The version to continue, or null to start from the features.</param>
    /// <param name="hasPrior">Whether the champion's examples count.</param>
    public TableJob(
        string features,
        IReadOnlyList<Person> fleet,
        AdditiveModel? champion = null,
        bool hasPrior = true
    )
    {
        var size = Math.Min(MaxCohort, fleet.Count < 40 ? fleet.Count : fleet.Count / 2);
        _spec = FederatedDocument
            .Parse(
                $"name: model\nmodel: {{ {features} }}\ncohort: {{ size: {size} }}\nevaluation: {{ source: devices }}\nstop: {{ rounds: {Rounds} }}"
            )
            .Resolve(start: null, dataset: null, "tester");

        var group = HoldOut.GroupOf(_spec)!;
        var groups = fleet.ToLookup(person => group.Contains(person.Device));
        var holdOut = new HoldOut(group, groups[true].Count(), groups[false].Count());
        HoldsOut = holdOut.Fits(_spec);
        _trainers = HoldsOut ? [.. groups[false]] : fleet;
        _evaluators = HoldsOut
            ? Draw([.. groups[true]], holdOut.Shrink(_spec).Size)
            : Draw(fleet, size);

        var statistics = Count(Draw(fleet, size));
        var declared = DeclaredModels.Create(
            TableFeatures.Of(_spec.Model)!,
            statistics,
            _spec.Cohort.Quorum
        );
        var plan = PlanFile.Read(declared.Plan);
        if (champion is null)
            Start = new(
                plan,
                new float[declared.Biases.Count * plan.CombinerWidth],
                [.. declared.Biases]
            );
        else
        {
            Added = AddedFeatures.Find(
                new ModelVersionId("model", 1),
                champion.Plan,
                TableFeatures.Of(_spec.Model)!
            );
            Added.RequireDevices(TableFeatures.Of(_spec.Model)!, statistics);
            plan = ModelGrowth.Plan(champion.Plan, plan.Inputs);
            var tensors = ModelGrowth.Widen(champion.Plan, plan, name =>
                name == champion.Layout.Weights ? champion.Weights : champion.Biases
            );
            Start = new(plan, tensors[0], tensors[1]);
        }

        _prior = champion is not null && hasPrior ? new NewtonPrior(champion.Examples) : null;
        _newton = Newton.For(_spec, plan, UpdateLayout.Of(Start.Layout.Tensors), _prior, Added);
        _memory = new double[Start.Flatten().Length];
        Model = Train() with { Examples = NewtonPrior.CountLearned(_prior, _totals) };
    }

    public bool HoldsOut { get; }

    public AddedFeatures Added { get; } = AddedFeatures.None;

    public AdditiveModel Start { get; }

    public AdditiveModel Model { get; }

    /// <summary>Returns the model without its new inputs.</summary>
    public AdditiveModel Omit()
    {
        var omitted = Model with { Weights = [.. Model.Weights], Biases = [.. Model.Biases] };
        ModelGrowth.Omit(omitted.Plan, Added, omitted.Weights, omitted.Biases);
        return omitted;
    }

    /// <summary>Returns the comparison with the start. Its objection is that of either round.</summary>
    public MeasuredEvaluation Evaluate()
    {
        var own = Evaluate(Model, isWithoutNew: false);
        if (Added.Inputs.Count == 0)
            return own;

        var without = Evaluate(Omit(), isWithoutNew: true);
        return own with
        {
            Own = MeasuredEvaluation.Merge(own.Own, without.Own),
            Objection = without.Objection ?? own.Objection,
        };
    }

    /// <summary>Adds the devices' measurements with the rounding of a masked sum.</summary>
    private static MeasuredSums Sum(DeviceMeasurement plan, IEnumerable<MeasurementSums> devices)
    {
        var step = Math.ScaleB(1, -RingQuantizer.Of(MeasurementPlans.RingOf(plan, null)).ScaleBits);
        var totals = new double[plan.Length];
        var count = 0;
        foreach (var device in devices)
        {
            count++;
            foreach (var (i, value) in device.ToValues().Index())
                totals[i] += step * Math.Round(value / step);
        }
        return new(plan, totals, count, Noise: 0) { Resolution = step };
    }

    private List<Person> Draw(IReadOnlyList<Person> people, int size) =>
        [.. people.OrderBy(_ => _random.Next()).Take(size)];

    private FederatedStatistics Count(List<Person> cohort)
    {
        var plan = MeasurementPlans.ForStatistics(_spec);
        return MeasuredStatistics.Compute(Sum(plan, cohort.Select(Measure))).Statistics;

        MeasurementSums Measure(Person person)
        {
            var sums = new MeasurementSums(plan, person.Training.Count());
            foreach (var row in person.Training)
                sums.AddValues([
                    .. plan.Columns!.Select(column => row.GetValueOrDefault(column.Name)),
                ]);
            return sums;
        }
    }

    private AdditiveModel Train()
    {
        var model = Start;
        for (var step = 1; step <= Rounds; step++)
        {
            var rows = Draw(_trainers, _spec.Cohort.Size)
                .SelectMany(person => person.Training)
                .ToList();
            var weights = model.Flatten();
            _totals = new(step, _spec.Cohort.Size, _trainers.Count, rows.Count, B: 0)
            {
                Step = step,
            };
            _newton.Apply(
                new()
                {
                    Weights = weights,
                    Delta = model.Update(rows),
                    Slots = new(_memory, _memory.Length),
                    Totals = _totals,
                }
            );
            var end = model.Weights.Length;
            model = model with
            {
                Weights = weights[..end],
                Biases = weights[end..(end + model.Biases.Length)],
            };
        }
        return model;
    }

    private MeasuredEvaluation Evaluate(AdditiveModel model, bool isWithoutNew)
    {
        var head = model.Plan.Heads[0];
        var target = new DeviceTarget
        {
            Name = head.Name,
            Tensor = head.Name,
            Classes = head.Classes.Count > 0 ? head.Classes : null,
        };
        var file = new DeviceFile { Sha256 = ArtifactId.Of([]), Bytes = 0 };
        var manifest = new DeviceManifest
        {
            Training = file,
            Evaluation = file,
            Inference = file,
            Parameters = [],
            Inputs = [],
            Targets = [target],
        };
        var scoring = MeasurementPlans.FindScoring(_spec, manifest, PlanSignature.Of(model.Plan));
        var plan = MeasurementPlans.ForEvaluation(_spec, scoring with { Compared = file });
        return MeasuredEvaluation.Compute(
            Sum(plan, _evaluators.Select(Measure)),
            new(HoldsOut ? EvaluatedDevices.Unseen : EvaluatedDevices.Seen)
            {
                IsContinued = true,
                Growth = _prior?.FindGrowth(_totals) ?? 1,
                Distance = _newton.FindDistance(
                    _memory,
                    _totals,
                    [.. model.Flatten().Zip(Start.Flatten(), (a, b) => (double)a - b)]
                ),
                IsWithoutNew = isWithoutNew,
            }
        );

        MeasurementSums Measure(Person person)
        {
            var sums = new MeasurementSums(plan, person.HeldOut.Count());
            foreach (var row in person.HeldOut)
                sums.AddOutputs(model.TargetOf(row), [model.Predict(row), Start.Predict(row)]);
            return sums;
        }
    }
}
