using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Client.Typed;
using OrleansMl.Client.Typed.Continuous;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Serving.Retraining;

namespace OrleansMl.Client.Tests.Rows;

public sealed class ModelOptionTests
{
    private static readonly TimeSpan Month = TimeSpan.FromDays(30);
    private static readonly TrainingOptions<Order> Timed = new()
    {
        Key = order => order.Id,
        Time = order => order.At,
    };

    private static readonly Dictionary<string, ModelOptions<Order, bool>> Invalid = new()
    {
        ["Interval needs a quantity, but Order.Late"] = new() { Interval = 0.8 },
        ["Interval: expected 0.5 to 0.99, got 80"] = new() { Interval = 80 },
        ["DefaultOutcome needs Wait"] = new() { DefaultOutcome = false },
        ["Wait: expected a second to 400 days"] = new() { Wait = TimeSpan.Zero },
        ["Key: expected a string, GUID, integer or date, but Order.Total"] = new()
        {
            Key = order => order.Total,
        },
        ["Keep: expected a property that is known at prediction time"] = new()
        {
            Keep = [order => order.Late],
        },
        ["Costs: expected finite numbers above 0"] = new() { Training = new() { Costs = new(0) } },
        ["Yaml: the key 'output_features' would replace the option Costs"] = new()
        {
            Training = new() { Costs = new(2), Yaml = "output_features: []" },
        },
        ["Weight: Order.Penalty is computed from the label"] = new()
        {
            Training = new() { Weight = order => order.Penalty },
        },
        ["KnownAt needs Time"] = new() { Training = new() { KnownAt = order => order.At } },
        ["Windows needs Key"] = new()
        {
            Training = Timed with { Key = null, Windows = [new(order => order.CustomerId, Month)] },
        },
        ["Windows[0].Length: expected"] = With(new(order => order.CustomerId, -Month)),
        ["Windows[0]: Sum needs a Value"] = With(
            new(order => order.CustomerId, Month, WindowAggregation.Sum)
        ),
        ["Windows[0].Value: expected a property that is known at prediction time, but Order.Late"] =
            With(
                new(order => order.CustomerId, Month, WindowAggregation.Mean, order => order.Late)
            ),
        [
            "Windows[0].Value: expected a property that is known at prediction time, but Order.Penalty"
        ] = With(
            new(order => order.CustomerId, Month, WindowAggregation.Sum, order => order.Penalty)
        ),
    };

    public static TheoryData<string> Messages => [.. Invalid.Keys];

    [Theory]
    [MemberData(nameof(Messages))]
    public void An_invalid_option_is_rejected_by_its_name(string message)
    {
        var error = Assert.Throws<InvalidInputException>(() =>
            new ServiceCollection().AddModel<Order, bool>(
                "late",
                order => order.Late,
                _ => [],
                Invalid[message]
            )
        );

        Assert.StartsWith(message, error.Message);
    }

    [Fact]
    public void Only_the_options_of_training_decide_whether_a_start_trains()
    {
        var plain = Define(new());
        var waiting = Define(
            new()
            {
                Wait = Month,
                DefaultOutcome = false,
                Calibrate = true,
            }
        );

        Assert.Equal(
            ("false", 2_592_000),
            (waiting.Policy.DefaultOutcome, waiting.Policy.WaitSeconds)
        );
        Assert.Null(plain.Policy.DefaultOutcome);
        Assert.Equal(plain.Fingerprint, waiting.Fingerprint);
        Assert.NotEqual(
            plain.Fingerprint,
            Define(new() { Training = new() { Ignore = [order => order.Total] } }).Fingerprint
        );

        static ModelDefinition<Order, bool> Define(ModelOptions<Order, bool> options) =>
            new("late", order => order.Late, options);
    }

    [Theory]
    [InlineData(false, true)]
    [InlineData(true, false)]
    public void The_value_follows_calibrated_probabilities_unless_the_model_has_a_threshold(
        bool hasThreshold,
        bool expected
    )
    {
        var threshold = new DecisionThreshold
        {
            Value = 0.45f,
            PositiveClass = "true",
            PositiveIndex = 1,
            Reason = "costs",
        };
        TensorSignature[] outputs =
        [
            new()
            {
                Name = "Late",
                Datatype = "BOOL",
                Shape = [-1, 1],
                Threshold = hasThreshold ? threshold : null,
            },
            new()
            {
                Name = "Late_probability",
                Datatype = "FP32",
                Shape = [-1, 1],
            },
        ];
        var model = new ModelDescription
        {
            Model = "late",
            Version = 1,
            Inputs = [],
            Outputs = outputs,
            Signature = new() { Inputs = [], Outputs = outputs },
        };
        var response = new InferenceResponse
        {
            Model = "late",
            Version = 1,
            Outputs =
            [
                new()
                {
                    Name = "Late",
                    Datatype = "BOOL",
                    Shape = [1, 1],
                    Data = new byte[1],
                },
                Client.Serving.TensorData.Float32("Late_probability", new[] { 0.4f }, 1, 1),
            ],
        };
        var calibration = new Calibration
        {
            Offsets = new Dictionary<string, double> { ["true"] = Math.Log(3.5) },
        };

        var prediction = new LabelReader<bool>(model, null).Read(response, 1, new(), calibration)[
            0
        ];

        Assert.Equal(0.7, prediction.ProbabilityOf(true), 1e-6);
        Assert.Equal(
            (expected, prediction.ProbabilityOf(expected)),
            (prediction.Value, prediction.Probability)
        );
    }

    private static ModelOptions<Order, bool> With(WindowFeature<Order> window) =>
        new() { Training = Timed with { Windows = [window] } };

    private sealed record Order(int Id, int CustomerId, DateTime At, decimal Total, bool Late)
    {
        public int Penalty => Late ? 5 : 1;
    }
}
