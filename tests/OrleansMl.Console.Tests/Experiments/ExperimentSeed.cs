using System.Net.Http.Json;
using System.Text.Json;
using OrleansMl.Console.Tests.Sweep;

namespace OrleansMl.Console.Tests.Experiments;

/// <summary>Logs three runs through MLflow's API: a parent with a model and files, and two children.</summary>
internal sealed class ExperimentSeed(SweepProject project)
{
    public async Task RunAsync()
    {
        var name = project.Values["experiment"] = $"{project}.{project.Hostile("experiment")}";
        var created = await PostAsync("experiments/create", new { name });
        project.Values["experimentId"] = created.GetProperty("experiment_id").GetString()!;

        var parent = await LogRunAsync("parent", size: "128", accuracy: 0.7, loss: 0.1);
        await LogRunAsync("small", size: "16", accuracy: 0.9, loss: 0.3, parent);
        await LogRunAsync("medium", size: "32", accuracy: 0.8, loss: 0.2, parent);
        await LogModelAsync(parent);

        foreach (var path in new[] { $"{project.Marker("file")}.txt", "notes.html" })
        {
            using var content = new StringContent(project.Hostile("content"));
            using var response = await project.Http.PostAsync(
                $"api/2.0/mlflow/upload-artifact?run_uuid={parent}&path={Uri.EscapeDataString(path)}",
                content,
                project.Token
            );
            response.EnsureSuccessStatusCode();
        }
    }

    private async Task<string> LogRunAsync(
        string name,
        string size,
        double accuracy,
        double loss,
        string? parent = null
    )
    {
        var created = await PostAsync(
            "runs/create",
            new
            {
                experiment_id = project.Values["experimentId"],
                run_name = project.Hostile(name),
                user_id = project.Hostile("user"),
                start_time = 1_000 * int.Parse(size),
            }
        );
        var id = created.GetProperty("run").GetProperty("info").GetProperty("run_id").GetString()!;

        await PostAsync(
            "runs/log-batch",
            new
            {
                run_id = id,
                @params = new[]
                {
                    Pair("size", size),
                    Pair("seed", "7"),
                    Pair("text", project.Hostile($"param-{name}")),
                },
                tags = new[]
                {
                    Pair("team", project.Hostile("tag")),
                    Pair("mlflow.note.content", project.Hostile("note")),
                    Pair("mlflow.parentRunId", parent ?? "none"),
                },
                metrics = new[]
                {
                    Point("accuracy", accuracy, 0),
                    Point(new string('w', 200), accuracy, 0),
                    Point("loss", 1, 0),
                    Point("loss", "NaN", 1),
                    Point("loss", loss, 2),
                },
            }
        );

        var dataset = new
        {
            name = project.Hostile("dataset"),
            digest = parent is null ? "d1" : "d2",
            source_type = "local",
            source = project.Hostile("source"),
        };
        await PostAsync(
            "runs/log-inputs",
            new { run_id = id, datasets = new[] { new { dataset } } }
        );
        return project.Values[name] = id;
    }

    private async Task LogModelAsync(string run)
    {
        var created = await PostAsync(
            "logged-models",
            new { experiment_id = project.Values["experimentId"], name = "<b x-hostile>forest" }
        );
        var id = created.GetProperty("model").GetProperty("info").GetProperty("model_id");
        await PostAsync(
            "runs/outputs",
            new { run_id = run, models = new[] { new { model_id = id, step = 0 } } }
        );
    }

    private static object Pair(string key, string value) => new { key, value };

    private static object Point(string key, object value, int step) =>
        new
        {
            key,
            value,
            step,
            timestamp = 200_000 + step,
        };

    private async Task<JsonElement> PostAsync(string route, object body)
    {
        using var response = await project.Http.PostAsJsonAsync(
            $"api/2.0/mlflow/{route}",
            body,
            project.Token
        );
        var json = await response.Content.ReadFromJsonAsync<JsonElement>(project.Token);
        Assert.True(response.IsSuccessStatusCode, $"{route}: {json}");
        return json;
    }
}
