using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Jobs;
using OrleansMl.Federated.Core.Rounds.SecondOrder;
using Row = System.Collections.Generic.IReadOnlyDictionary<string, object>;

namespace OrleansMl.Federated.Tests.Continuation;

/// <summary>Computes what the graphs of an additive model with a number or a category as its target compute on a device.</summary>
internal sealed record AdditiveModel(ModelPlan Plan, float[] Weights, float[] Biases)
{
    private const double MinCurvature = 0.35;

    public NewtonLayout Layout { get; } = new(Plan, NewtonVariant.Plain);

    /// <summary>The examples that the version stands for.</summary>
    public double Examples { get; init; }

    private HeadPlan Head => Plan.Heads[0];

    public double TargetOf(Row row) =>
        row[Person.Target] is string label
            ? Head.Classes.ToList().IndexOf(label)
            : (double)row[Person.Target];

    public double[] Predict(Row row)
    {
        var outputs = Activate(Encode(row));
        return Layout.PredictsNumber
            ? [Head.TargetShift + (Head.TargetScale * outputs[0])]
            : outputs;
    }

    /// <summary>Returns the log loss or the RMSE.</summary>
    public double Loss(IEnumerable<Person> people)
    {
        var rows = people.SelectMany(person => person.Rows);
        return Layout.PredictsNumber
            ? Math.Sqrt(rows.Average(row => Math.Pow(Predict(row)[0] - TargetOf(row), 2)))
            : rows.Average(row => -Math.Log(Predict(row)[(int)TargetOf(row)]));
    }

    /// <summary>Returns the mean update of some rows, in the order of the layout's tensors.</summary>
    public double[] Update(IReadOnlyList<Row> rows)
    {
        var update = new double[Layout.Tensors.Sum(tensor => tensor.Elements)];
        var rankWeights = Layout.Paired.Select(block => block.RankWeights()).ToList();
        foreach (var row in rows)
        {
            var x = Encode(row);
            var outputs = Activate(x);
            var target = TargetOf(row);
            double[] r = Layout.PredictsNumber
                ? [outputs[0] - ((target - Head.TargetShift) / Head.TargetScale)]
                : [.. outputs.Select((p, label) => p - (label == (int)target ? 1 : 0))];
            double[] h = Layout.PredictsNumber
                ? [1]
                :
                [
                    .. outputs.Zip(r, (p, e) =>
                        Layout.Twins * Math.Max(p - (p * p), MinCurvature * Math.Abs(e))
                    ),
                ];
            double[] ranks =
            [
                .. Layout.Paired.Zip(rankWeights, (block, weights) =>
                    weights.Select((w, i) => w * x[block.First + i]).Sum()
                ),
            ];

            var at = 0;
            Add(r, x);
            Add(r, [1]);
            Add(h, [1]);
            Add(h, x);
            Add(h, Array.ConvertAll(x, value => value * value));
            Add(h, [.. ranks.SelectMany(a => ranks.Select(b => a * b))]);

            void Add(double[] factors, double[] values)
            {
                foreach (var factor in factors)
                foreach (var value in values)
                    update[at++] -= factor * value / rows.Count;
            }
        }
        return update;
    }

    /// <summary>Returns the weights as devices download them.</summary>
    public float[] Flatten()
    {
        float[] all = [.. Weights, .. Biases];
        Array.Resize(ref all, (int)Layout.Tensors.Sum(tensor => tensor.Elements));
        return all;
    }

    private double[] Encode(Row row)
    {
        var features = new float[Plan.CombinerWidth];
        var first = 0;
        foreach (var input in Plan.Inputs)
        {
            var value = row.GetValueOrDefault(input.Column);
            if (input.Transform is NumberTransform number)
                number.Write(
                    number.Apply(value as double? ?? double.NaN),
                    value is null,
                    features.AsSpan(first)
                );
            else
                features[
                    first
                        + 1
                        + ((CategoryTransform)input.Transform)
                            .Values.ToList()
                            .IndexOf(value as string ?? "")
                ] = 1;
            first += input.Width;
        }
        return Array.ConvertAll(features, feature => (double)feature);
    }

    private double[] Activate(double[] x)
    {
        var scores = Array.ConvertAll(Biases, bias => (double)bias);
        for (var i = 0; i < Weights.Length; i++)
            scores[i / x.Length] += Weights[i] * x[i % x.Length];
        if (Layout.PredictsNumber)
            return scores;

        var total = scores.Sum(Math.Exp);
        return Array.ConvertAll(scores, score => Math.Exp(score) / total);
    }
}
