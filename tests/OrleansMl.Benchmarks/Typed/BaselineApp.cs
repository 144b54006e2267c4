using System.Diagnostics;
using System.Globalization;
using System.Reflection;
using System.Text.Json;

namespace OrleansMl.Benchmarks.Typed;

/// <summary>Runs a <see cref="TypedApp"/> in a child process, on the libraries of another checkout.</summary>
internal sealed class BaselineApp(Process process, DirectoryInfo folder) : IAsyncDisposable
{
    public const string Name = "typed-app";

    /// <param name="checkout">A checkout whose silo and worker are built.</param>
    public static BaselineApp Start(string checkout, int trainingRows)
    {
        var own = typeof(BaselineApp).Assembly.Location;
        var libraries = FindOutput(checkout, "Silo")
            .GetFiles("OrleansMl.*.dll")
            .UnionBy(new DirectoryInfo(AppContext.BaseDirectory).GetFileSystemInfos(), entry =>
                entry.Name
            );
        var folder = Directory.CreateTempSubdirectory("oml-baseline-");
        foreach (var entry in libraries.Where(entry => entry.Name != Path.GetFileName(own)))
            File.CreateSymbolicLink(Path.Combine(folder.FullName, entry.Name), entry.FullName);

        var program = Path.Combine(folder.FullName, Path.GetFileName(own));
        File.Copy(own, program);
        var start = new ProcessStartInfo(
            "dotnet",
            [program, BenchCommand.Child, Name, $"{trainingRows}"]
        )
        {
            UseShellExecute = false,
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            Environment =
            {
                ["OrleansMl__Workers__Path"] = Path.Combine(
                    FindOutput(checkout, "Worker").FullName,
                    "OrleansMl.Worker.dll"
                ),
            },
        };
        return new BaselineApp(Process.Start(start)!, folder);
    }

    /// <summary>The child, which measures one round for each line of its input.</summary>
    public static int Run(string[] arguments)
    {
        // The runtime rejects a library whose version is lower than the one that this program was built with.
        AppDomain.CurrentDomain.AssemblyResolve += (_, missing) =>
            new AssemblyName(missing.Name) is { Version: not null, CultureName: "", Name: { } name }
                ? Assembly.Load(name)
                : null;

        ServeAsync(int.Parse(arguments[0], CultureInfo.InvariantCulture)).GetAwaiter().GetResult();
        return 0;
    }

    /// <inheritdoc cref="TypedApp.MeasureAsync"/>
    public async Task<TypedCost> MeasureAsync(
        TypedWork work,
        int count,
        CancellationToken cancellationToken
    )
    {
        await process.StandardInput.WriteLineAsync($"{work} {count}".AsMemory(), cancellationToken);
        var line = await process.StandardOutput.ReadLineAsync(cancellationToken)
            ?? throw new InvalidOperationException("The baseline's process ended.");
        return JsonSerializer.Deserialize<TypedCost>(line)!;
    }

    public async ValueTask DisposeAsync()
    {
        // Killing the child would leave its database server running.
        await process.StandardInput.BaseStream.DisposeAsync();
        await process.WaitForExitAsync(CancellationToken.None);
        process.Dispose();
        folder.Delete(recursive: true);
    }

    // An earlier release has another target framework.
    private static DirectoryInfo FindOutput(string checkout, string program) =>
        new DirectoryInfo(Path.Combine(checkout, $"src/OrleansMl.{program}/bin/Release"))
            .GetDirectories("net*")
            .Single();

    private static async Task ServeAsync(int trainingRows)
    {
        var none = CancellationToken.None;
        await using var app = await TypedApp.CreateAsync(none);
        await app.TrainAsync(trainingRows, none);
        while ((await Console.In.ReadLineAsync(none))?.Split(' ') is [var work, var count])
        {
            var cost = await app.MeasureAsync(
                Enum.Parse<TypedWork>(work),
                int.Parse(count, CultureInfo.InvariantCulture),
                none
            );
            Console.WriteLine(JsonSerializer.Serialize(cost));
        }
    }
}
