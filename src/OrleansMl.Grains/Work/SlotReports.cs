using OrleansMl.Contracts;
using OrleansMl.Contracts.Training;
using OrleansMl.Grains.Training;

namespace OrleansMl.Grains.Work;

/// <summary>Validates the slot reports that silos send to the pool.</summary>
internal static class SlotReports
{
    private const int MaxSlots = 1_024;

    /// <exception cref="InvalidInputException">The report is invalid.</exception>
    public static void Check(SiloSlotsReport report)
    {
        if (string.IsNullOrWhiteSpace(report.Silo) || report.Silo.Contains('/'))
            throw new InvalidInputException(
                $"A slot report has the invalid silo name '{report.Silo}'. The name must not be blank or contain '/'."
            );

        var slots = report.Slots.Concat(report.UnavailableSlots).Concat(report.WorkSlots).ToList();
        if (slots.Count > MaxSlots)
            throw new InvalidInputException(
                $"Silo {report.Silo} reported {slots.Count} slots; expected at most {MaxSlots} slots."
            );

        foreach (var slot in slots)
        {
            if (!slot.Slot.StartsWith($"{report.Silo}/", StringComparison.Ordinal))
                throw new InvalidInputException(
                    $"Silo {report.Silo} reported the slot '{slot.Slot}', but its slot names must have the form '{report.Silo}/device'."
                );
        }
    }
}
