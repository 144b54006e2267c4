using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets.Screening;

namespace OrleansMl.Cases.Tests.Preprocessed;

/// <summary>The search for mislabeled photos.</summary>
public sealed class PhotoScreeningTests(CasesSilo silo) : ColorCases(silo)
{
    [Fact]
    public async Task A_photo_in_the_wrong_folder_is_named_and_left_out_of_the_cleaned_dataset()
    {
        await ImportRowsAsync("misfiled", "image");
        await ImportModelAsync("misfiled-encoder", "image", isEncoder: true);
        var (added, cleaned) = (Silo.Scratch("misfiled-added"), Silo.Scratch("refiled.csv"));
        var folder = Directory.CreateDirectory(Path.Combine(added, "train", "red"));
        await File.WriteAllBytesAsync(
            Path.Combine(folder.FullName, "sky.png"),
            ColorModels.Photo(new Random(3), color: 2),
            Token
        );
        (await Silo.Oml("dataset", "append", "misfiled", added)).Done();

        var run = await Silo.Oml(
            "dataset screen misfiled --target label --encoder misfiled-encoder --save-as refiled --json".Split(
                ' '
            )
        );
        run.Done();
        (await Silo.Oml("dataset", "export", "refiled", cleaned)).Done();

        var first = JsonSerializer
            .Deserialize<ScreeningResult>(run.Out, ContractsJson.Options)!
            .Top[0];
        Assert.Equal(("train/red/sky.png", "blue"), (first.Image, first.SuggestedLabel));
        var rows = await File.ReadAllTextAsync(cleaned, Token);
        Assert.Contains("red/0.png", rows);
        Assert.DoesNotContain("sky.png", rows);
    }
}
