using System.Security.Cryptography;
using System.Text;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;

namespace OrleansMl.Services.Serving;

/// <summary>
/// Keeps a version that ends the process while it loads or warms up from doing so at every start. Each load leaves a mark in a file until
/// it returns. Thread-safe for different versions.
/// </summary>
/// <param name="folder">A folder that survives this silo's restarts.</param>
public sealed class LoadQuarantine(string folder)
{
    // One interrupted load may be the fault of a deployment, or of another model.
    private const int MaxInterruptions = 2;

    /// <summary>Runs a load, unless the previous ones ended the process.</summary>
    /// <exception cref="UnavailableException">The version is quarantined.</exception>
    internal T Load<T>(ModelVersionId version, Func<T> load)
    {
        var marks = new FileInfo(PathOf(version));
        if (marks is { Exists: true, Length: >= MaxInterruptions })
            throw new UnavailableException(
                $"Model version {version} is quarantined on this silo, because the silo's process ended during each of its last {marks.Length} loads, probably for lack of memory. To try again, run 'oml model unload {version}' and then 'oml model load {version}'."
            );

        TryWrite(() =>
        {
            Directory.CreateDirectory(folder);
            File.AppendAllText(marks.FullName, "!");
        });
        try
        {
            return load();
        }
        finally
        {
            Release(version);
        }
    }

    /// <summary>Lets a version load again.</summary>
    internal void Release(ModelVersionId version) => TryWrite(() => File.Delete(PathOf(version)));

    private static void TryWrite(Action write)
    {
        try
        {
            write();
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            // A silo keeps serving while its disk is full.
        }
    }

    private string PathOf(ModelVersionId version) =>
        Path.Combine(
            folder,
            Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes($"{version}")))
        );
}
