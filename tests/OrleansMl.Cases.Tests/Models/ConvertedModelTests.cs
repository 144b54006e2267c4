using System.Net.Http.Json;
using System.Text.Json;

namespace OrleansMl.Cases.Tests.Models;

/// <summary>A table's columns reach a converted model's one input in the right order, or the user is told why not.</summary>
public sealed class ConvertedModelTests(CasesSilo silo)
{
    private static readonly string Late = CasesSilo.File("converters/late.onnx");

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Named_columns_arrays_and_files_give_the_same_renamed_classes()
    {
        (
            await ImportAsync("late-named", "--columns", "km,weight kg", "--labels", "on time,late")
        ).Done();

        var named = await PredictAsync(
            "late-named",
            new Dictionary<string, int> { ["weight kg"] = 2, ["km"] = 95 }
        );
        var array = await PredictAsync("late-named", new List<int> { 95, 2 });
        var file = (await PredictFileAsync("late-named", "id,weight kg,km\n1,2,95\n2,2,5\n"))
            .Done()
            .Out;

        Assert.Equal("late", named.GetProperty("label").GetString());
        Assert.Equal(named.GetRawText(), array.GetRawText());
        Assert.Contains(
            $"1,2,95,late,{named.GetProperty("probability")},",
            file,
            StringComparison.Ordinal
        );
        Assert.Contains("2,2,5,on time,", file, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Without_names_the_files_order_is_used_only_if_it_can_be_right_and_is_reported()
    {
        (await ImportAsync("late-unnamed")).Done();

        var ordered = (await PredictFileAsync("late-unnamed", "km,kg\n95,2\n")).Done();
        var extra = (await PredictFileAsync("late-unnamed", "km,kg,late\n95,2,1\n")).Ended(2);
        var withId = (await PredictFileAsync("late-unnamed", "id,km\n1,95\n")).Ended(2);
        var evaluated = await silo.Oml(
            "model",
            "evaluate",
            "late-unnamed",
            await WriteAsync("km,late,kg\n95,True,2\n5,False,2\n"),
            "--target",
            "late",
            "--json"
        );

        Assert.Contains("95,2,1,", ordered.Out, StringComparison.Ordinal);
        Assert.Contains(
            "'km', 'kg'. If the model was trained with a different column order",
            ordered.Error,
            StringComparison.Ordinal
        );
        Assert.Contains("--columns", extra.Error, StringComparison.Ordinal);
        Assert.Contains("the column 'id'", withId.Error, StringComparison.Ordinal);
        Assert.Equal(1, evaluated.Done().Json.GetProperty("accuracy").GetDouble());
    }

    [Fact]
    public async Task A_version_with_its_columns_in_another_order_does_not_take_over_the_callers()
    {
        (await ImportAsync("late-reordered", "--columns", "km,kg")).Done();

        var second = (await ImportAsync("late-reordered", "--columns", "kg,km")).Done();

        Assert.Contains("in another order", second.Out, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("expected 2 column names", "--columns", "km,kg,late")]
    [InlineData("'km' is listed twice", "--columns", "km,km")]
    [InlineData("one of the model's input columns", "--columns", "km,kg", "--target", "kg")]
    [InlineData("the model's classes are '0', '1'", "--labels", "1,0")]
    public async Task Options_that_do_not_fit_the_graph_are_rejected(
        string message,
        params string[] options
    ) =>
        Assert.Contains(
            message,
            (await ImportAsync("late-wrong", options)).Ended(2).Error,
            StringComparison.Ordinal
        );

    [Fact]
    public async Task The_original_file_is_kept()
    {
        (await ImportAsync("late-kept")).Done();
        var (original, served) = (
            silo.Scratch("late-original.onnx"),
            silo.Scratch("late-served.onnx")
        );

        (await silo.Oml("model", "export", "late-kept", original, "--original")).Done();
        (await silo.Oml("model", "export", "late-kept", served)).Done();

        Assert.Equal(
            await File.ReadAllBytesAsync(Late, Token),
            await File.ReadAllBytesAsync(original, Token)
        );
        Assert.NotEqual(new FileInfo(Late).Length, new FileInfo(served).Length);
    }

    private Task<OmlRun> ImportAsync(string model, params string[] options) =>
        silo.Oml(["model", "import", model, Late, .. options]);

    private async Task<OmlRun> PredictFileAsync(string model, string csv) =>
        await silo.Oml("predict", model, "--file", await WriteAsync(csv));

    private async Task<string> WriteAsync(string csv)
    {
        var path = silo.Scratch($"late-{Guid.NewGuid():N}.csv");
        await File.WriteAllTextAsync(path, csv, Token);
        return path;
    }

    private async Task<JsonElement> PredictAsync(string model, object instance)
    {
        using var response = await silo.Http.PostAsJsonAsync(
            $"/api/v1/models/{model}/predict",
            new { instances = new[] { instance } },
            Token
        );
        return (await response.Content.ReadFromJsonAsync<JsonElement>(Token)).GetProperty(
            "predictions"
        )[0];
    }
}
