using System.Globalization;
using OrleansMl.Core.Training.Configuration;

namespace OrleansMl.Core.Training.FineTuning;

/// <summary>Chooses the trainer settings that a configuration omits, and records the choices.</summary>
internal sealed class TrainerChoices(TrainingConfig config, List<ChosenKey> chosen)
{
    /// <summary>Returns the configured number if its key is set, and otherwise the default.</summary>
    public T Choose<T>(string key, T configured, T value)
        where T : IFormattable =>
        Choose(key, configured, value, value.ToString(null, CultureInfo.InvariantCulture));

    /// <summary>Returns the configured value if its key is set, and otherwise the default, which <paramref name="yaml"/> spells.</summary>
    public T Choose<T>(string key, T configured, T value, string yaml)
    {
        var path = $"trainer.{key}";
        if (config.HasKey(path))
            return configured;

        chosen.RemoveAll(earlier => earlier.Path == path);
        chosen.Add(new ChosenKey(path, yaml));
        return value;
    }
}
