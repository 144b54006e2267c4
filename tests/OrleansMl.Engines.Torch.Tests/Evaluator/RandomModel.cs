using System.Text;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Tensors;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Architectures.Layers;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Core.Training.Configuration.Times;
using OrleansMl.Core.Training.Trees;
using OrleansMl.Engines.Torch.Export;
using OrleansMl.Engines.Torch.Tests.Export;

namespace OrleansMl.Engines.Torch.Tests.Evaluator;

/// <summary>Random trees, linear models and ensembles of both, with rows whose values lie on and next to the thresholds.</summary>
internal sealed class RandomModel
{
    // LightGBM's decision types.
    private const int Categorical = 1;
    private const int MissingRight = 8;
    private const int MissingLeft = 10;

    private const long LargeInteger = 1L << 60;

    private readonly Random _random;
    private readonly double[] _numbers;
    private readonly InputTransform[] _transforms;
    private readonly HeadPlan[] _heads;

    public RandomModel(int seed)
    {
        _random = new Random(seed);
        _numbers =
        [
            0,
            -0.0,
            -1e-35f,
            .. Many(Pick(5, 40, 600), _ => (_random.NextDouble() * 8) - 4),
        ];
        _transforms = Many(Pick(1, 3, 12, 30), _ => NextTransform());
        _heads = Many(Pick(1, 2), NextHead);
        Members = Many(Pick(1, 1, 3), _ => Pick(true, true, false) ? NextTrees() : NextLinear());
    }

    public TrainedModelParameters[] Members { get; }

    public ModelSignature Signature => PlanSignature.Of(Members[0].Plan);

    public InferenceTensor[] NextRows(int rows, bool withInfinities) =>
        [.. Signature.Inputs.Zip(_transforms, (input, transform) => new InferenceTensor
                {
                    Name = input.Name,
                    Datatype = input.Datatype,
                    Shape = [rows, input.Shape[1]],
                    Data = Many(rows * (int)input.Shape[1], _ =>
                            NextValue(transform, withInfinities)
                        )
                        .SelectMany(bytes => bytes)
                        .ToArray(),
                })];

    private static T[] Many<T>(int count, Func<int, T> create) =>
        [.. Enumerable.Range(0, count).Select(create)];

    private static int WidthOf(InputTransform transform) =>
        transform switch
        {
            DateTransform date => date.Width,
            VectorTransform vector => vector.Length,
            _ => 1,
        };

    private T Pick<T>(params T[] choices) => choices[_random.Next(choices.Length)];

    private InputTransform NextTransform() =>
        _random.Next(10) switch
        {
            0 => new CategoryTransform(
                FromInteger: false,
                Many(Pick(2, 40, 300), i => i == 1 ? "" : $"{i}{new string('é', i % 7)}")
            ),
            1 => new CategoryTransform(
                FromInteger: true,
                Many(Pick(2, 70), i => $"{LargeInteger + i}")
            ),
            2 => new BinaryTransform(Pick(true, false), AllowsMissing: Pick(true, false)),
            3 => new DateTransform(
                DateTransform.Day,
                1e16,
                HasTimes: Pick(true, false),
                AllowsMissing: true
            )
            {
                Cycles = Pick<DateCycle[]?>(null, [DateCycle.Weekday, DateCycle.Hour]),
            },
            4 => new VectorTransform(
                5,
                Many(5, _ => _random.NextSingle()),
                Many(5, _ => 1 + _random.NextSingle())
            ),
            _ => new NumberTransform(Pick(_numbers), Pick(0, 1.7), Pick(1, 2.3))
            {
                Datatype = Pick("FP32", "FP32", "FP64", "INT64"),
            },
        };

    private HeadPlan NextHead(int index)
    {
        var number = new HeadPlan
        {
            Name = $"y{index}",
            Column = "y",
            Type = FeatureType.Number,
            Layers = [],
            Loss = default,
        };
        var category = number with
        {
            Type = FeatureType.Category,
            Classes = Many(Pick(2, 3, 11), i => $"{7 * i}"),
            IntegerClasses = Pick(true, false),
        };
        var threshold = new DecisionThreshold
        {
            Value = 0.3f,
            PositiveClass = "0",
            PositiveIndex = 0,
            Reason = "",
        };
        return Pick(
            number with
            {
                TargetScale = 3.3f,
                TargetShift = -1,
                Share = _random.NextSingle(),
            },
            number with
            {
                TargetOffset = 1e9,
                Share = _random.NextSingle(),
            },
            number with
            {
                VariancePower = 1,
            },
            number with
            {
                Type = FeatureType.Binary,
            },
            category,
            category with
            {
                IsOrdered = true,
            },
            category with
            {
                Classes = ["0", "1"],
                Threshold = threshold,
            }
        );
    }

    private TrainedModelParameters NextLinear()
    {
        var inputs = Many(_transforms.Length, i =>
        {
            var input = new InputPlan(
                $"x{i}",
                $"x{i}",
                _transforms[i],
                [],
                WidthOf(_transforms[i])
            );
            if (input.Transform is not CategoryTransform { Values.Count: var known })
                return input;
            return Pick(true, true, false)
                ? input with
                {
                    Encoder = [new OneHotLayer(known + 1)],
                    Width = known + 1,
                }
                : input with
                {
                    Encoder = [new EmbeddingLayer(known + 1, 3)],
                    Width = 3,
                };
        });
        var width = inputs.Sum(input => input.Width);
        var heads = Array.ConvertAll(_heads, head =>
            head with
            {
                Layers = [new LinearLayer(width, Math.Max(1, head.Classes.Count))],
            }
        );
        var plan = new ModelPlan(inputs, [], width, heads);
        return new(plan, [.. RandomParameters.Of(plan, _random.Next())]) { Weight = Pick(1, 2) };
    }

    private TrainedModelParameters NextTrees()
    {
        var inputs = Many(_transforms.Length, i =>
        {
            var transform =
                _transforms[i] is NumberTransform number && Pick(true, false)
                    ? number with
                    {
                        Fill = double.NaN,
                    }
                    : _transforms[i];
            return new InputPlan($"x{i}", $"x{i}", transform, [], WidthOf(transform));
        });
        InputTransform[] features =
        [
            .. inputs.SelectMany(input => Enumerable.Repeat(input.Transform, input.Width)),
        ];
        return new(new ModelPlan(inputs, [], features.Length, _heads), [])
        {
            Trees = _heads.ToDictionary(
                head => head.Name,
                head =>
                {
                    // The sizes lie on both sides of the limits of a mask, a block and a layer.
                    var (trees, leaves) = Pick(
                        (0, 0),
                        (1, 2),
                        (300, 5),
                        (33, 32),
                        (17, 33),
                        (16, 64),
                        (9, 65),
                        (5, 300)
                    );
                    var text = string.Concat(
                        Many(trees, _ => NextTree(features, Pick(1, leaves, leaves, leaves)))
                    );
                    return new HeadTrees(
                        Many(head.Classes.Count > 2 ? head.Classes.Count : 1, _ =>
                            _random.NextDouble()
                        ),
                        text
                    );
                }
            ),
        };
    }

    /// <summary>Writes a tree in LightGBM's text format.</summary>
    private string NextTree(InputTransform[] features, int leaves)
    {
        var tested = Many(leaves - 1, _ => _random.Next(features.Length));
        var left = new int[tested.Length];
        var right = new int[tested.Length];
        List<int> setStarts = [0];
        List<uint> sets = [];
        Grow(node: 0, firstLeaf: 0, leaves);

        var text = new StringBuilder("\nTree=0\n");
        Write("split_feature", tested);
        Write("threshold", tested.Select(feature => NextThreshold(features[feature])));
        Write(
            "decision_type",
            tested.Select(feature =>
                features[feature] is CategoryTransform
                    ? Categorical
                    : Pick(MissingLeft, MissingRight)
            )
        );
        Write("left_child", left);
        Write("right_child", right);
        Write("leaf_value", Many(leaves, _ => _random.NextDouble() - 0.5));
        Write("cat_boundaries", setStarts);
        Write("cat_threshold", sets);
        return text.ToString();

        void Write<T>(string key, IEnumerable<T> values) =>
            text.Append(key).Append('=').AppendJoin(' ', values).Append('\n');

        int Grow(int node, int firstLeaf, int count)
        {
            if (count == 1)
                return ~firstLeaf;
            var onLeft = _random.Next(1, count);
            left[node] = Grow(node + 1, firstLeaf, onLeft);
            right[node] = Grow(node + onLeft, firstLeaf + onLeft, count - onLeft);
            return node;
        }

        double NextThreshold(InputTransform feature)
        {
            if (feature is not CategoryTransform category)
            {
                var value = feature is NumberTransform number
                    ? number.Apply(Pick(_numbers))
                    : Pick(0, _random.NextDouble());
                return _random.Next(30) == 0
                    ? Pick(1e300, double.PositiveInfinity)
                    : Pick(value, Math.BitDecrement(value), Math.BitIncrement(value));
            }

            var words = new uint[(category.Values.Count / 32) + 1];
            foreach (
                var member in Many(Pick(1, 3, 20), _ => _random.Next(category.Values.Count + 1))
            )
                words[member / 32] |= 1u << member;
            sets.AddRange(words);
            setStarts.Add(sets.Count);
            return setStarts.Count - 2;
        }
    }

    private byte[] NextValue(InputTransform transform, bool withInfinities)
    {
        var isMissing = _random.Next(8) == 0;
        var number =
            withInfinities && _random.Next(8) == 0
                ? Pick(double.PositiveInfinity, double.NegativeInfinity, float.MaxValue)
                : Pick(_numbers);
        return transform switch
        {
            CategoryTransform { FromInteger: true } category => Integer(
                LargeInteger + _random.Next(-2, category.Values.Count)
            ),
            CategoryTransform category => TensorValues.OfTexts(
                isMissing
                    ? Pick("", "unknown", "0\0")
                    : category.Values[_random.Next(category.Values.Count)]
            ),
            BinaryTransform { AllowsMissing: false } => [Pick<byte>(0, 1)],
            BinaryTransform => BitConverter.GetBytes(Pick(0, 1, float.NaN)),
            DateTransform => Integer(
                (_random.Next(-100_000, 100_000) * DateTransform.Day)
                    + Pick(0, -1, _random.NextInt64(DateTransform.Day))
            ),
            NumberTransform { Datatype: "INT64" } => Integer((long)number),
            NumberTransform { Datatype: "FP64" } => BitConverter.GetBytes(
                isMissing ? double.NaN : number
            ),
            NumberTransform when isMissing => BitConverter.GetBytes(float.NaN),
            _ => BitConverter.GetBytes((float)number),
        };

        byte[] Integer(long value) => BitConverter.GetBytes(isMissing ? long.MinValue : value);
    }
}
