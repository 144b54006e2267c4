namespace OrleansMl.Cases.Tests.Training;

/// <summary>A kernel model's weights contain training rows, so they must never reach devices.</summary>
public sealed class KernelPrivacyTests(CasesSilo silo)
{
    private const string Kernel = "combiner: { type: kernel, centers: 20 }";

    [Theory]
    [InlineData("kernel-alone", Kernel)]
    [InlineData(
        "kernel-member",
        $"model_type: ensemble, members: [{{ combiner: {{ hidden: [] }} }}, {{ {Kernel} }}]"
    )]
    public async Task A_federated_job_cannot_start_from_weights_that_contain_training_rows(
        string name,
        string model
    )
    {
        var rows = Enumerable.Range(0, 100).Select(i => $"{i},{i * 7 % 13},{i * i % 17}\n");
        var table = await WriteAsync($"{name}.csv", $"a,b,y\n{string.Concat(rows)}");
        (await silo.Oml("dataset", "import", name, table)).Done();
        var training = await WriteAsync(
            $"{name}.yaml",
            $"{{ model: {name}, dataset: {name}, input_features: all, output_features: [{{ name: y, type: number }}], {model} }}"
        );
        (await silo.Oml("train", training, "--follow")).Done();
        var job = await WriteAsync(
            $"{name}-job.yaml",
            $"{{ name: {name}, model: {{ start: {name} }}, cohort: {{ size: 3 }}, stop: {{ rounds: 1 }} }}"
        );

        var submitted = await silo.Oml("federated-job", "create", job);

        Assert.NotEqual(0, submitted.Code);
        Assert.Contains("contain training rows", submitted.Error);
    }

    private async Task<string> WriteAsync(string name, string text)
    {
        var path = silo.Scratch(name);
        await File.WriteAllTextAsync(path, text, TestContext.Current.CancellationToken);
        return path;
    }
}
