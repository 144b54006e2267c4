using OrleansMl.Core.Graphs;
using OrleansMl.Core.Graphs.Ir;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration.Times;
using static OrleansMl.Core.Graphs.GraphWriter;

namespace OrleansMl.Engines.Torch.Export;

/// <summary>
/// Exports the features of <see cref="DateTransform.Write"/> as integer ONNX operators. Months follow Howard Hinnant's days_from_civil, whose
/// years start in March.
/// </summary>
internal sealed class DateExporter(GraphWriter graph)
{
    private const long DaysToEpoch = 719_468;
    private const long DaysOfEra = 146_097;

    /// <summary>The weekday of 1970-01-01, a Thursday, with Monday as 0.</summary>
    private const long FirstWeekday = 3;

    /// <summary>An out-of-range index, which one-hot encodes as all zeros.</summary>
    private const long OutOfRangeIndex = 1_000;

    private static readonly AttributeProto ToFloat = To(TensorProto.Types.DataType.Float);
    private static readonly AttributeProto ToDouble = To(TensorProto.Types.DataType.Double);

    /// <summary>Writes the features of the graph input <paramref name="x"/>.</summary>
    public string Write(DateTransform date, string x)
    {
        var missing = graph.Node("Equal", [x, graph.Integers(long.MinValue)]);
        var moment = graph.Node("Where", [missing, graph.Integers(date.Shift), x]);
        var days = new Lazy<string>(() => Floor(moment, DateTransform.Day));
        List<string> parts =
        [
            graph.Node(
                "Cast",
                [date.Cycles is null ? Scale() : Apply("Mul", moment, 0)],
                [ToFloat]
            ),
            Cycle(DateCycle.Month, DateTransform.Months, () => Month(days.Value)),
            Cycle(DateCycle.Weekday, DateTransform.Weekdays, () =>
                Apply("Mod", Apply("Add", days.Value, FirstWeekday), DateTransform.Weekdays)
            ),
        ];
        if (date.HasTimes)
            parts.Add(
                Cycle(DateCycle.Hour, DateTransform.Hours, () =>
                    Apply("Div", Apply("Mod", moment, DateTransform.Day), DateTransform.Hour)
                )
            );
        return graph.Node("Concat", parts, [Integer("axis", 1)]);

        string Scale() =>
            graph.Node(
                "Div",
                [
                    graph.Node("Cast", [Apply("Sub", moment, date.Shift)], [ToDouble]),
                    graph.Double(date.Scale),
                ]
            );

        string Cycle(DateCycle cycle, int count, Func<string> place) =>
            OneHot(date.Reads(cycle) ? place() : graph.Integers(OutOfRangeIndex), count, missing);
    }

    /// <summary>The month from March, 0 to 11.</summary>
    private string Month(string days)
    {
        var day = Apply("Mod", Apply("Add", days, DaysToEpoch), DaysOfEra);
        var leap = graph.Node(
            "Sub",
            [
                graph.Node("Add", [day, Apply("Div", day, 36_524)]),
                graph.Node("Add", [Apply("Div", day, 1_460), Apply("Div", day, 146_096)]),
            ]
        );
        var year = Apply("Div", leap, 365);
        var before = graph.Node(
            "Sub",
            [
                graph.Node("Add", [Apply("Mul", year, 365), Apply("Div", year, 4)]),
                Apply("Div", year, 100),
            ]
        );
        var dayOfYear = graph.Node("Sub", [day, before]);
        return Apply("Div", Apply("Add", Apply("Mul", dayOfYear, 5), 2), 153);
    }

    /// <summary>Division that rounds down, also before 1970: Mod takes the divisor's sign.</summary>
    private string Floor(string x, long divisor) =>
        Apply("Div", graph.Node("Sub", [x, Apply("Mod", x, divisor)]), divisor);

    /// <summary>N×1 → N×count.</summary>
    private string OneHot(string place, int count, string missing) =>
        graph.Node(
            "OneHot",
            [
                graph.Node(
                    "Reshape",
                    [
                        graph.Node("Where", [missing, graph.Integers(OutOfRangeIndex), place]),
                        graph.Integers(-1),
                    ]
                ),
                graph.Integers(count),
                graph.Floats([2], 0, 1),
            ],
            [Integer("axis", -1)]
        );

    private string Apply(string operation, string x, long value) =>
        graph.Node(operation, [x, graph.Integers(value)]);

    private static AttributeProto To(TensorProto.Types.DataType type) => Integer("to", (long)type);
}
