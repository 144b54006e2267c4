using OrleansMl.Client.Rows;
using OrleansMl.Client.Typed;
using OrleansMl.Client.Typed.Continuous;
using OrleansMl.Client.Typed.Lifecycle;
using OrleansMl.Contracts;

namespace OrleansMl.Client.Tests.Rows;

public sealed class RenamedPropertyTests
{
    private static readonly TimeSpan Month = TimeSpan.FromDays(30);

    [Fact]
    public void A_class_whose_properties_were_all_renamed_has_the_same_model_settings_and_windows()
    {
        var before = new ModelDefinition<Before, bool>(
            "late",
            row => row.Late,
            new()
            {
                Key = row => row.Number,
                Keep = [row => row.Customer],
                Training = new()
                {
                    Time = row => row.At,
                    Splits = new() { Time = nameof(Before.At) },
                    Windows =
                    [
                        new(row => row.Customer, Month, WindowAggregation.Sum, row => row.Km),
                    ],
                },
            }
        );
        var after = new ModelDefinition<After, bool>(
            "late",
            row => row.IsLate,
            new()
            {
                Key = row => row.Reference,
                Keep = [row => row.Buyer],
                Training = new()
                {
                    Time = row => row.OrderedAt,
                    Splits = new() { Time = nameof(After.OrderedAt) },
                    Windows =
                    [
                        new(row => row.Buyer, Month, WindowAggregation.Sum, row => row.Distance),
                    ],
                },
            }
        );

        Assert.Equal((before.RowClass, before.Fingerprint), (after.RowClass, after.Fingerprint));
        Assert.Equivalent(before.Policy, after.Policy);
        Assert.Equal(
            before.Columns.Windows!.For("late").Views,
            after.Columns.Windows!.For("late").Views
        );
    }

    [Fact]
    public void A_name_that_another_property_has_is_rejected()
    {
        var error = Assert.Throws<InvalidInputException>(() => RowType.ColumnsOf(typeof(Reused)));

        Assert.Contains(
            "[RenamedFrom] of Reused.Distance",
            error.Message,
            StringComparison.Ordinal
        );
    }

    [Fact]
    public void Only_a_later_label_version_is_another_class_and_column()
    {
        var first = Define(1);
        var second = Define(2);

        Assert.Equal(("Late", "Late_v2"), (first.Label.Column, second.Label.Column));
        Assert.Equal(Fingerprints.OfClass(typeof(Before)), first.RowClass);
        Assert.NotEqual(first.RowClass, second.RowClass);
        Assert.Throws<InvalidInputException>(() => Define(0));

        static ModelDefinition<Before, bool> Define(int version) =>
            new(
                "late",
                row => row.Late,
                new()
                {
                    LabelVersion = version,
                    Training = new() { Splits = new() { StratifyBy = nameof(Before.Late) } },
                }
            );
    }

    private sealed record Before(string Number, string Customer, DateTime At, double Km, bool Late);

    private sealed record After(
        [property: RenamedFrom("Number")] string Reference,
        [property: RenamedFrom("Customer")] string Buyer,
        [property: RenamedFrom("At")] DateTime OrderedAt,
        [property: RenamedFrom("Km")] double Distance,
        [property: RenamedFrom("Late")] bool IsLate
    );

    private sealed record Reused([property: RenamedFrom("Km")] double Distance, double Km);
}
