using System.Net.Http.Headers;
using System.Net.Http.Json;
using System.Text.Json;

namespace OrleansMl.Cases.Tests.Models;

/// <summary>Imported models predict as in ONNX Runtime, and other files are identified in the error.</summary>
public sealed class ForeignModelTests(CasesSilo silo)
{
    [Theory]
    [InlineData("conv-length", "conv-length")]
    [InlineData("pairs", "pairs")]
    [InlineData("text-no-shape", "text-no-shape")]
    [InlineData("trees-missing", "trees-missing")]
    [InlineData("two-lengths", "two-lengths")]
    [InlineData("any-rank", "any-rank.0", "any-rank.1", "any-rank.2")]
    [InlineData("threshold", "threshold.left-out", "threshold.sent")]
    public async Task An_imported_model_predicts_the_same_as_in_its_original_framework(
        string model,
        params string[] requests
    )
    {
        (await ImportAsync(model, $"{model}.onnx")).Done();

        foreach (var request in requests)
            await AnswersAsync(model, request);
    }

    [Fact]
    public async Task A_graph_may_have_fewer_edges_than_nodes_and_a_request_may_have_no_rows()
    {
        (await ImportAsync("edges", "graph-edges.onnx")).Done();
        (await ImportAsync("no-rows", "rows-alone.onnx")).Done();

        await AnswersAsync("edges", "graph-edges");
        await AnswersAsync("no-rows", "rows-alone.no-rows");
    }

    [Fact]
    public async Task Missing_values_are_accepted_where_the_model_supports_them()
    {
        var trees = (await ImportAsync("trees", "trees-missing.onnx", "--json")).Done().Json;
        Assert.True(
            trees
                .GetProperty("signature")
                .GetProperty("inputs")[0]
                .GetProperty("allowsMissing")
                .GetBoolean()
        );
        using var row = new ByteArrayContent(
            await File.ReadAllBytesAsync(
                CasesSilo.File("onnx/trees-missing.f32"),
                TestContext.Current.CancellationToken
            )
        );
        row.Headers.ContentType = new MediaTypeHeaderValue("application/octet-stream");
        row.Headers.Add("Inference-Header-Content-Length", "0");
        using var answer = await silo.Http.PostAsync(
            "/v2/models/trees/infer",
            row,
            TestContext.Current.CancellationToken
        );
        var bytes = await answer.Content.ReadAsByteArrayAsync(
            TestContext.Current.CancellationToken
        );
        Assert.Equal(30, BitConverter.ToSingle(bytes.AsSpan(bytes.Length - sizeof(float))));

        (await ImportAsync("strict", "rows-alone.onnx")).Done();
        var request = ModelAnswers.Read("rows-alone.null.request.json")[0];
        var rejection = await ModelAnswers.WrongAsync(silo, "strict", request, default);
        Assert.Contains("'x'", rejection, StringComparison.Ordinal);
        Assert.Contains("null at element 1", rejection, StringComparison.Ordinal);

        var lenient = await ImportAsync("lenient", "rows-alone.onnx", "--missing", "x", "--json");
        Assert.True(
            lenient
                .Done()
                .Json.GetProperty("signature")
                .GetProperty("inputs")[0]
                .GetProperty("allowsMissing")
                .GetBoolean()
        );
    }

    [Fact]
    public async Task A_thousand_classes_keep_their_exact_names()
    {
        var labels = CasesSilo.File("onnx/thousand-classes.txt");
        (await ImportAsync("classes", "thousand-classes.onnx", "--labels", labels)).Done();

        using var answer = await silo.Http.PostAsJsonAsync(
            "/api/v1/models/classes/predict",
            ModelAnswers.Read("thousand-classes.predict.json")[0],
            TestContext.Current.CancellationToken
        );

        var json = await answer.Content.ReadFromJsonAsync<JsonElement>(
            TestContext.Current.CancellationToken
        );
        Assert.Equal(
            ModelAnswers.Read("thousand-classes.labels.json").Select(label => label.GetString()),
            json.GetProperty("predictions")
                .EnumerateArray()
                .Select(prediction => prediction.GetProperty("label").GetString())
        );
    }

    [Fact]
    public async Task External_weights_are_uploaded_with_the_model_or_reported_as_missing()
    {
        var weights = CasesSilo.File("onnx/two-files.onnx.data");
        (await ImportAsync("two-files", "two-files.onnx", weights)).Done();
        await AnswersAsync("two-files", "two-files");

        var alone = await ImportAsync("two-files", "two-files.onnx");
        Assert.Contains(
            "'two-files.onnx.data', which was not uploaded",
            alone.Ended(2).Error,
            StringComparison.Ordinal
        );
        var astray = await ImportAsync("two-files", "two-files-astray.onnx", weights);
        Assert.Contains("outside its own folder", astray.Ended(2).Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("not-onnx.pt", "PyTorch", "torch.onnx.export")]
    [InlineData("not-onnx.zip", "zip archive", "unpack")]
    [InlineData("not-onnx.safetensors", "weights without a graph", "export")]
    [InlineData("not-onnx.lfs.onnx", "Git LFS", "git lfs pull")]
    public async Task A_file_that_is_not_a_model_is_rejected_with_its_actual_format(
        string file,
        string what,
        string how
    )
    {
        var error = (await ImportAsync("other", file)).Ended(2).Error;

        Assert.Contains(
            $"{file} cannot be loaded as an ONNX model",
            error,
            StringComparison.Ordinal
        );
        Assert.Contains(what, error, StringComparison.Ordinal);
        Assert.Contains(how, error, StringComparison.Ordinal);
    }

    private Task<OmlRun> ImportAsync(string model, string file, params string[] more) =>
        silo.Oml(["model", "import", model, CasesSilo.File($"onnx/{file}"), .. more]);

    private async Task AnswersAsync(string model, string request) =>
        Assert.Null(
            await ModelAnswers.WrongAsync(
                silo,
                model,
                ModelAnswers.Read($"{request}.request.json")[0],
                ModelAnswers.Read($"{request}.answer.json")[0]
            )
        );
}
