using OrleansMl.Client.Typed;

namespace OrleansMl.Cases.Tests.Applications;

public sealed class ChangedClassTests(CasesSilo silo) : DeploymentTest(silo)
{
    [Fact]
    public async Task Renamed_inputs_keys_and_labels_keep_their_model_and_its_outcomes()
    {
        const string Name = "class-renamed";
        var old = await DeployFirstAsync(Name);
        await old.PredictAsync(Parcels[400..420]);

        var renamed = await DeployAsync(
            Grains,
            Name,
            p => new Renamed(p.Number, p.Km, p.Late),
            row => row.IsLate,
            new()
            {
                Key = row => row.Code,
                Training = new() { Kind = ModelKind.Linear },
            }
        );
        var predictions = await renamed.PredictAsync(Parcels[420..440]);
        var explanation = await renamed.Model.ExplainAsync(renamed.Read(Parcels[0]), null, Cancel);

        Assert.Equal(1, (await Api.Models.GetAsync(Name, Cancel)).LatestVersion);
        Assert.Equal(1, predictions[0].Version);
        Assert.Equal(nameof(Renamed.DistanceKm), explanation.Contributions.Single().Property);
        Assert.Equal(20, await renamed.ReportAsync(Parcels[400..420]));
        Assert.Equal(20, await old.ReportAsync(Parcels[420..440]));
    }

    [Fact]
    public async Task An_added_property_is_missing_in_earlier_outcomes_unless_the_table_has_it_and_a_plain_rename_is_recognized()
    {
        const string Name = "class-added";
        var old = await DeployFirstAsync(Name);
        await old.ServeAsync(Parcels[400..440]);
        await old.Model.RetrainAsync(Cancel);
        await old.PredictAsync(Parcels[440..480]);

        // The table has half of the collected cases, and half of the waiting ones.
        var added = await DeployAsync(
            Grains,
            Name,
            p => new Added(p.Number, p.Km, p.Kg, p.Late),
            row => row.IsLate,
            new()
            {
                Key = row => row.Code,
                Training = new() { Kind = ModelKind.Linear },
            },
            [.. Table, .. Parcels[420..460]]
        );
        await added.Model.RetrainAsync(Cancel);
        await old.ServeAsync(Parcels[480..500]);
        Assert.Equal(40, await old.ReportAsync(Parcels[440..480]));
        await added.ServeAsync(Parcels[500..560]);
        var status = await added.Model.RetrainAsync(Cancel);

        Assert.Equal((160, 0), (status.Rows, status.HeldRows));
        Assert.Equal(
            Enumerable
                .Range(400, 160)
                .Select(i => (Parcels[i], HasKg: i is (>= 420 and < 460) or >= 500))
                .Select(each =>
                    $"{each.Item1.Number} {each.Item1.Km} {(each.HasKg ? each.Item1.Kg : null)} {each.Item1.Late}"
                ),
            (await ReadOutcomesAsync(Name))
                .Select(row =>
                    $"{row["Code"]} {row["DistanceKm"]} {row["Kg"]} {bool.Parse(row["IsLate"])}"
                )
                .Order(StringComparer.Ordinal)
        );
    }

    private Task<Release<First, bool>> DeployFirstAsync(string name) =>
        DeployAsync(
            Http,
            name,
            p => new First(p.Number, p.Km, p.Late),
            row => row.Late,
            new()
            {
                Key = row => row.Number,
                Training = new() { Kind = ModelKind.Linear },
            }
        );

    private sealed record First(string Number, int Km, bool Late);

    private sealed record Renamed(
        [property: RenamedFrom("Number")] string Code,
        [property: RenamedFrom("Km")] int DistanceKm,
        [property: RenamedFrom("Late")] bool IsLate
    );

    private sealed record Added(string Code, int DistanceKm, int Kg, bool IsLate);
}
