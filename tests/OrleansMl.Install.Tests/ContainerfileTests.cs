namespace OrleansMl.Install.Tests;

/// <summary>The image that clusters run.</summary>
public sealed class ContainerfileTests(Packages packages)
{
    [Fact]
    public async Task The_image_imports_trains_and_predicts_without_root_on_a_read_only_root()
    {
        Packages.RequireMachines();
        using var machine = await packages.StartMachineAsync();
        var image = await Containerfile.BuildAsync(machine);
        Assert.Equal(("10001", "/var/lib/orleansml"), (image.User, image.Volume));
        // A new volume inherits from the image's directory.
        var volume = Directory.CreateTempSubdirectory("oml-volume-").FullName;
        await Shell.CheckAsync("chown", "10001:10001", volume);

        var text = await machine.CheckAsync(
            image.User,
            $"""
            cd {image.Volume}
            {string.Join(' ', image.Command)} & silo=$!
            until oml status; do kill -0 $silo; done
            oml dataset import parcels examples/parcels.csv
            oml train examples/parcels.yaml --follow
            oml predict parcels-late --row ordered=2026-01-05 carrier=Kite weight_kg=2 distance_km=159 express=no
            for folder in /tmp /usr /etc; do if touch $folder/a; then exit 1; fi; done
            DOTNET_SYSTEM_GLOBALIZATION_INVARIANT=false oml status || exit 1
            id -u
            kill $silo
            wait $silo
            """,
            [
                "--read-only",
                $"--bind={volume}:{image.Volume}",
                .. image.Variables.Select(variable => $"--setenv={variable}"),
            ]
        );

        Assert.Contains("parcels-late@1", text);
        Assert.Contains("\n10001\n", text);
        Directory.Delete(volume, recursive: true);
    }
}
