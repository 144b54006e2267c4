using OrleansMl.Cases.Tests.Features;

namespace OrleansMl.Cases.Tests.Preprocessed;

/// <summary>Imports the color models and datasets for them.</summary>
public abstract class ColorCases(CasesSilo silo) : FeatureCases(silo)
{
    protected async Task ImportModelAsync(
        string name,
        string input,
        bool isEncoder = false,
        bool isTrainable = false
    )
    {
        var path = Silo.Scratch($"{name}.onnx");
        await File.WriteAllBytesAsync(
            path,
            ColorModels.Create(input, isEncoder ? "embedding" : "scores", isTrainable),
            Token
        );
        string[] labels = isEncoder
            ? []
            : ["--labels", await WriteAsync($"{name}.txt", string.Join('\n', ColorModels.Colors))];
        (await Silo.Oml(["model", "import", name, path, .. labels])).Done();
    }

    /// <summary>Imports 300 labeled photos or texts, sorted by label.</summary>
    protected async Task ImportRowsAsync(string name, string column)
    {
        var random = new Random(1);
        var rows = Enumerable.Range(0, 300);
        if (column != "image")
        {
            await ImportAsync(
                name,
                [
                    $"item,{column},label",
                    .. rows.Select(i =>
                        $"i{i},{ColorModels.Text(random, i / 100)},{ColorModels.Colors[i / 100]}"
                    ),
                ]
            );
            return;
        }

        foreach (var i in rows)
        {
            var folder = Directory.CreateDirectory(
                Path.Combine(Silo.Scratch(name), ColorModels.Colors[i / 100])
            );
            await File.WriteAllBytesAsync(
                Path.Combine(folder.FullName, $"{i}.png"),
                ColorModels.Photo(random, i / 100),
                Token
            );
        }
        (await Silo.Oml("dataset", "import", name, Silo.Scratch(name))).Done();
    }
}
