using System.Net.Http.Json;
using System.Text.Json;

namespace OrleansMl.Cases.Tests.Models;

/// <summary>Batched requests get the same results as unbatched ones.</summary>
public sealed class BatchedCallsTests(CasesSilo silo)
{
    private const int Callers = 16;
    private const int Rounds = 25;

    [Theory]
    [InlineData("tagger-lstm")]
    [InlineData("normalise-time")]
    [InlineData("attention-words")]
    [InlineData("softmax-rows")]
    [InlineData("graph-edges")]
    [InlineData("blur")]
    [InlineData("quantised-linear")]
    public async Task Callers_of_a_model_whose_rows_depend_on_each_other_get_their_own_predictions(
        string model
    )
    {
        var imported = await silo.Oml(
            "model",
            "import",
            model,
            CasesSilo.File($"onnx/{model}.onnx")
        );

        Assert.Contains("requests are not batched", imported.Done().Out, StringComparison.Ordinal);
        await AskAsync(model);
        using var config = await silo.Http.GetAsync(
            $"/v2/models/{model}/config",
            TestContext.Current.CancellationToken
        );
        Assert.Contains(
            "unbatched",
            await config.Content.ReadAsStringAsync(TestContext.Current.CancellationToken),
            StringComparison.Ordinal
        );
    }

    [Fact]
    public async Task Callers_of_a_model_whose_rows_are_independent_share_runs()
    {
        const string Model = "rows-alone";
        var imported = await silo.Oml(
            "model",
            "import",
            Model,
            CasesSilo.File($"onnx/{Model}.onnx")
        );
        Assert.DoesNotContain("not batched", imported.Done().Out, StringComparison.Ordinal);
        // A queue delay forces batching, however fast the model is.
        using var policy = await silo.Http.PutAsJsonAsync(
            $"/api/v1/models/{Model}/serving",
            new { policy = new { batching = new { maxQueueDelayMicroseconds = 20_000 } } },
            TestContext.Current.CancellationToken
        );
        Assert.True(policy.IsSuccessStatusCode);

        await AskAsync(Model);

        var statistics = await silo.Http.GetFromJsonAsync<JsonElement>(
            $"/v2/models/{Model}/stats",
            TestContext.Current.CancellationToken
        );
        var of = statistics.GetProperty("model_stats")[0];
        Assert.True(
            of.GetProperty("execution_count").GetInt64()
                < of.GetProperty("inference_stats")
                    .GetProperty("success")
                    .GetProperty("count")
                    .GetInt64()
        );
    }

    private async Task AskAsync(string model)
    {
        var requests = ModelAnswers.Read($"{model}.requests.json");
        var answers = ModelAnswers.Read($"{model}.answers.json");
        var wrong = await Task.WhenAll(Enumerable.Range(0, Callers).Select(CallAsync));
        Assert.Empty(wrong.SelectMany(found => found));

        async Task<List<string>> CallAsync(int caller)
        {
            var found = new List<string>();
            for (var round = 0; round < Rounds; round++)
            {
                var which = (caller + round + (round / requests.Length)) % requests.Length;
                if (
                    await ModelAnswers.WrongAsync(silo, model, requests[which], answers[which]) is
                    { } what
                )
                    found.Add(what);
            }
            return found;
        }
    }
}
