using System.Collections.Immutable;
using System.Security.Cryptography;
using System.Text;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;

namespace OrleansMl.Services.Serving;

/// <summary>
/// Keeps a version that ends the process while it loads or warms up from doing so at every start. Each load leaves a mark in a file until
/// it returns. The version may be innocent, so its quarantine expires. Thread-safe for different versions.
/// </summary>
public sealed class LoadQuarantine
{
    // One interrupted load may be the fault of a deployment, or of another model.
    private const int MaxInterruptions = 2;
    private const int MaxDoublings = 8;

    // The length of the file of marks is their number, so the version's name needs another file.
    private const string NameExtension = ".name";

    // A key of Exception.Data, which reaches the calling silo.
    private const string ErrorKey = "oml.quarantined";

    private readonly string _folder;
    private readonly TimeSpan _duration;
    private readonly TimeProvider _time;

    // Immutable, because every prediction reads it.
    private ImmutableDictionary<string, (string Name, long Loads, DateTimeOffset End)> _byPath = [];

    /// <summary>Reads the marks that earlier processes left.</summary>
    /// <param name="folder">A folder that survives this silo's restarts.</param>
    /// <param name="duration">The length of a first quarantine.</param>
    /// <param name="time">The clock.</param>
    public LoadQuarantine(string folder, TimeSpan duration, TimeProvider time)
    {
        _folder = folder;
        _duration = duration;
        _time = time;
        TryAccess(() =>
        {
            foreach (var path in Directory.GetFiles(folder).Where(path => !Path.HasExtension(path)))
                ReadMarks(
                    path,
                    File.Exists(path + NameExtension)
                        ? File.ReadAllText(path + NameExtension)
                        : "(unknown until it is requested)"
                );
        });
    }

    /// <summary>A description of each current quarantine.</summary>
    internal IEnumerable<string> Problems => _byPath.Keys.Select(Describe).OfType<string>();

    /// <summary>Returns whether an error of this or another silo reports a quarantine.</summary>
    internal static bool Caused(Exception error) =>
        error is UnavailableException && error.Data.Contains(ErrorKey);

    /// <summary>Returns whether a version is quarantined. Reads no file.</summary>
    internal bool Contains(ModelVersionId version) =>
        !_byPath.IsEmpty && Describe(PathOf(version)) is not null;

    /// <exception cref="UnavailableException">The version is quarantined.</exception>
    internal void ThrowIfQuarantined(ModelVersionId version)
    {
        if (Describe(PathOf(version)) is { } problem)
            throw new UnavailableException(problem) { Data = { [ErrorKey] = true } };
    }

    /// <summary>Runs a load, unless the previous ones ended the process.</summary>
    /// <exception cref="UnavailableException">The version is quarantined.</exception>
    internal T Load<T>(ModelVersionId version, Func<T> load)
    {
        var path = PathOf(version);
        ReadMarks(path, $"{version}");
        ThrowIfQuarantined(version);

        TryAccess(() =>
        {
            Directory.CreateDirectory(_folder);
            File.WriteAllText(path + NameExtension, $"{version}");
            File.AppendAllText(path, "!");
            File.SetLastWriteTimeUtc(path, _time.GetUtcNow().UtcDateTime);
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
    internal void Release(ModelVersionId version)
    {
        var path = PathOf(version);
        TryAccess(() =>
        {
            File.Delete(path);
            File.Delete(path + NameExtension);
        });
        ImmutableInterlocked.TryRemove(ref _byPath, path, out _);
    }

    private static void TryAccess(Action access)
    {
        try
        {
            access();
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            // A new silo has no folder yet, and a silo keeps serving while its disk is full.
        }
    }

    private void ReadMarks(string path, string name)
    {
        if (new FileInfo(path) is not { Exists: true, Length: >= MaxInterruptions } marks)
            return;

        var doublings = Math.Min(marks.Length - MaxInterruptions, MaxDoublings);
        var end = new DateTimeOffset(marks.LastWriteTimeUtc) + (_duration * Math.Pow(2, doublings));
        if (_time.GetUtcNow() < end)
            ImmutableInterlocked.Update(ref _byPath, all =>
                all.SetItem(path, (name, marks.Length, end))
            );
    }

    private string? Describe(string path) =>
        _byPath.TryGetValue(path, out var entry) && _time.GetUtcNow() < entry.End
            ? $"Model version {entry.Name} is quarantined on this silo until {entry.End:u}, because the silo's process ended during each of its last {entry.Loads} loads. Other silos serve it if they can. To try sooner, run 'oml model unload' and then 'oml model load'."
            : null;

    private string PathOf(ModelVersionId version) =>
        Path.Combine(
            _folder,
            Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes($"{version}")))
        );
}
