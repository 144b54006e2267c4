using System.Net.Http.Json;
using System.Security.Cryptography;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving.Watching;

namespace OrleansMl.Cases.Tests.Preprocessed;

/// <summary>Monitoring of models that take photos or texts.</summary>
public sealed class DescriptorDriftTests(CasesSilo silo) : ColorCases(silo)
{
    [Fact]
    public async Task Darker_photos_and_new_words_drift_while_new_rows_of_the_same_source_do_not_and_photos_are_logged_as_hashes()
    {
        await ImportRowsAsync("watched-image", "image");
        await ImportRowsAsync("watched-text", "text");
        var random = new Random(2);
        var colors = Enumerable.Range(0, 240).Select(i => i % 3).ToList();
        var photos = colors.ConvertAll(color => ColorModels.Photo(random, color));

        var psi = await Task.WhenAll(
            WatchAsync("same-photos", "image", photos),
            WatchAsync(
                "same-texts",
                "text",
                colors.ConvertAll(color => ColorModels.Text(random, color))
            ),
            WatchAsync(
                "dark-photos",
                "image",
                colors.ConvertAll(color => ColorModels.Photo(random, color, brightness: 60))
            ),
            WatchAsync(
                "other-texts",
                "text",
                colors.ConvertAll(color => ColorModels.Text(random, color, stem: "term"))
            )
        );

        Assert.Equal([7, 4, 7, 4], psi.Select(each => each.Count));
        Assert.All(psi[0].Concat(psi[1]), descriptor => Assert.InRange(descriptor.Value, 0, 0.25));
        Assert.InRange(psi[2]["image.brightness"], 2, 100);
        Assert.InRange(psi[2]["image.sharpness"], 0, 0.25);
        Assert.InRange(psi[3]["text.unknown_words"], 2, 100);
        var logged = await UntilAsync(
            async () => (await Silo.Oml("dataset", "rows", "same-photos-payloads", "--json")).Out,
            rows => rows.Contains("image_sha256", StringComparison.Ordinal)
        );
        Assert.Contains(Convert.ToHexStringLower(SHA256.HashData(photos[0])), logged);
        Assert.DoesNotContain("IHDR", logged);
    }

    /// <summary>Sends rows to a new monitored model, and returns the PSI of each descriptor.</summary>
    private async Task<Dictionary<string, double>> WatchAsync(
        string model,
        string input,
        object instances
    )
    {
        await ImportModelAsync(model, input);
        var watch = new
        {
            reference = $"watched-{input}@1",
            payloads = new { sample = 1, flushSeconds = 1 },
        };
        using var policy = await Silo.Http.PutAsJsonAsync(
            $"api/v1/models/{model}/serving",
            new { policy = new { watch } },
            Token
        );
        policy.EnsureSuccessStatusCode();
        await PostAsync($"api/v1/models/{model}/predict", new { instances });

        var snapshot = await UntilAsync(
            () =>
                Silo.Http.GetFromJsonAsync<WatchSnapshot>(
                    $"api/v1/models/{model}/watch",
                    ContractsJson.Options,
                    Token
                ),
            seen => seen!.Versions.Count > 0
        );
        Assert.Empty(snapshot!.Versions[0].Problems);
        return snapshot
            .Versions[0]
            .Total.Features.Where(feature => feature.Measures.ContainsKey(WatchMeasure.Psi))
            .ToDictionary(feature => feature.Name, feature => feature.Measures[WatchMeasure.Psi]);
    }
}
