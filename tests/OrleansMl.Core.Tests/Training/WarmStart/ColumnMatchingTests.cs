using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Models;
using OrleansMl.Core.Tensors;
using OrleansMl.Core.Tests.Training.Architectures;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.WarmStart;

namespace OrleansMl.Core.Tests.Training.WarmStart;

public sealed class ColumnMatchingTests
{
    private const string All = """
        model: m
        dataset: d
        input_features: all
        output_features: [{ name: y, type: number }]
        """;

    [Fact]
    public void A_column_keeps_its_own_name_even_if_an_earlier_one_normalizes_to_it() =>
        Assert.Equal(
            ["margin_2", "margin"],
            Plan("margin %", "margin").Inputs.Select(input => input.Name)
        );

    [Theory]
    [InlineData("длина", "вес", "for the column 'длина' instead of 'вес'")]
    [InlineData("вес", "рост", "for the column 'рост' instead of 'длина'")]
    public void Callers_cannot_switch_to_a_version_whose_generated_names_mean_other_columns(
        string first,
        string second,
        string reason
    ) =>
        Assert.Contains(
            reason,
            SignatureChanges.Find(
                PlanSignature.Of(Plan("вес", "длина")),
                PlanSignature.Of(Plan(first, second))
            ),
            StringComparison.Ordinal
        );

    [Fact]
    public void Callers_can_switch_if_a_name_that_the_user_chose_reads_a_renamed_column() =>
        Assert.Null(
            SignatureChanges.Find(
                PlanSignature.Of(PlanAs("weight", "вес")),
                PlanSignature.Of(PlanAs("weight", "масса"))
            )
        );

    [Fact]
    public void A_warm_start_keeps_the_names_of_known_columns_and_never_gives_them_to_new_ones()
    {
        var start = new ModelStart("m@1", Plan("вес", "длина"), null);

        var plan = TrainingPlanner.Plan(
            $"{All}\nstart_from: m@1",
            Dataset("рост", "длина"),
            start: start
        );

        Assert.Equal(["column_3", "column_2"], plan.Model.Inputs.Select(input => input.Name));
        Assert.Equal(["column_2"], plan.Continuation!.Weights.Inputs);
        Assert.Contains(
            "Warm start from m@1; new: the input 'рост'; removed: the input 'вес'.",
            plan.Notes
        );
    }

    [Fact]
    public void A_boolean_input_stays_binary_after_its_first_missing_values()
    {
        var first = TrainingPlanner.Plan(All, Payments(missing: 0)).Model;
        var start = new ModelStart("m@1", first, null);

        var plan = TrainingPlanner.Plan($"{All}\nstart_from: m@1", Payments(50), start: start);

        Assert.Contains("Warm start from m@1: all inputs and outputs match.", plan.Notes);

        static DatasetManifest Payments(long missing)
        {
            var (column, train) = Manifests.Values(
                "paid",
                ColumnKind.Boolean,
                ("true", 600),
                ("false", 400 - missing)
            );
            return Manifests.Of(
                "d",
                Manifests.Number("age"),
                (column, train with { Missing = missing }),
                Manifests.Number("y")
            );
        }
    }

    [Fact]
    public void Files_for_a_released_version_with_ambiguous_names_may_use_columns_or_input_names()
    {
        var model = Plan("margin %", "margin");
        var released = PlanSignature.Of(
            model with
            {
                Inputs =
                [
                    model.Inputs[0] with
                    {
                        Name = "margin",
                    },
                    model.Inputs[1] with
                    {
                        Name = "margin_2",
                    },
                ],
            }
        );

        Assert.Equal(["margin %", "margin"], ColumnsRead(released, "margin", "margin %"));
        Assert.Equal(["margin", "margin_2"], ColumnsRead(released, "margin_2", "margin"));
        Assert.Throws<InvalidInputException>(() => ColumnsRead(released, "margin"));
        Assert.Equal(1, ModelInputs.Of(released).Find("margin"u8, out _));
        Assert.Equal(0, ModelInputs.Of(released).FindByInputName("margin"u8));
    }

    private static IEnumerable<string> ColumnsRead(
        ModelSignature signature,
        params string[] columns
    ) => DatasetInputs.Of(signature, Dataset(columns).Schema).Columns.Select(column => column.Name);

    private static ModelPlan Plan(params string[] columns) =>
        TrainingPlanner.Plan(All, Dataset(columns)).Model;

    private static ModelPlan PlanAs(string name, string column) =>
        TrainingPlanner
            .Plan(
                All.Replace(
                    "all",
                    $"[{{ name: {name}, column: {column}, type: number }}]",
                    StringComparison.Ordinal
                ),
                Dataset(column)
            )
            .Model;

    private static DatasetManifest Dataset(params string[] columns) =>
        Manifests.Of("d", [.. columns.Append("y").Select(column => Manifests.Number(column))]);
}
