using System.CommandLine;
using System.CommandLine.Parsing;
using System.Globalization;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Documents;

namespace OrleansMl.Cli.Security;

/// <summary>The options that set a project's quotas.</summary>
internal sealed class QuotaOptions
{
    private const string Unlimited = "unlimited";

    private readonly Option<string?> _cpu;
    private readonly Option<string?> _cuda;
    private readonly Option<string?> _queued;
    private readonly Option<string?> _storage;

    public QuotaOptions(Command command)
    {
        _cpu = Add(
            "--cpu-slots N",
            "Maximum CPU slots in use at once, or 'unlimited'.",
            isSize: false
        );
        _cuda = Add(
            "--cuda-slots N",
            "Maximum GPU slots in use at once, or 'unlimited'.",
            isSize: false
        );
        _queued = Add("--queued-tasks N", "Maximum queued tasks, or 'unlimited'.", isSize: false);
        _storage = Add(
            "--storage SIZE",
            "Maximum storage, such as 500MB or 20GiB, or 'unlimited'.",
            isSize: true
        );

        Option<string?> Add(string usage, string description, bool isSize)
        {
            var option = command.Option<string?>(usage, description);
            option.Validators.Add(result => Validate(result, isSize));
            return option;
        }
    }

    /// <summary>Returns the quotas with the values that the command line gives.</summary>
    public ProjectQuotas Apply(ProjectQuotas current, CliSession session)
    {
        Dictionary<string, int> slots = new(current.Slots ?? new Dictionary<string, int>());
        foreach (var (accelerator, option) in new[] { ("cpu", _cpu), ("cuda", _cuda) })
        {
            if (Read(option, slots.Remove(accelerator, out var old) ? old : null) is { } count)
                slots[accelerator] = (int)count;
        }

        return new ProjectQuotas
        {
            Slots = slots.Count > 0 ? slots : null,
            QueuedTasks = (int?)Read(_queued, current.QueuedTasks),
            StoredBytes = Read(_storage, current.StoredBytes),
        };

        long? Read(Option<string?> option, long? unchanged) =>
            session.Get(option) is { } text ? Parse(text) : unchanged;
    }

    private static void Validate(OptionResult result, bool isSize)
    {
        if (result.Tokens is not [{ Value: not Unlimited and var text }])
            return;

        var isValid = isSize
            ? Parse(text) is not null
            : int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out _);
        if (!isValid)
            result.AddError(
                $"{result.Option.Name}: expected {(isSize ? "a size such as 500MB or 20GiB" : "an integer of 0 or more")}, or '{Unlimited}', got '{text}'."
            );
    }

    private static long? Parse(string text) =>
        long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var count)
            ? count
            : ByteSize.Parse(text);
}
