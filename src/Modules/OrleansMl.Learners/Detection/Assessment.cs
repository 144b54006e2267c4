using System.Runtime.InteropServices;

namespace OrleansMl.Learners.Detection;

/// <summary>What scoring an event has found, and learning it needs.</summary>
/// <param name="Time">On the clock that the patterns follow.</param>
/// <param name="IsLate">Only the error of a late event is rated; the other statistics describe the present.</param>
[StructLayout(LayoutKind.Auto)]
internal record struct Assessment(long Time, double Value, EnsembleForecast Forecast, bool IsLate)
{
    /// <summary>The surprise before calibration and suppression; null during warm-up.</summary>
    public double? Surprise { get; set; }

    /// <summary>The same for the value alone, without the averages.</summary>
    public double OwnSurprise { get; set; }

    /// <summary>Whether the value is far outside the range, or continues an excursion that was.</summary>
    public bool IsFar { get; set; }

    /// <summary>The error as a multiple of the largest ordinary one, both in units of the noise.</summary>
    public double Gap { get; set; }

    /// <summary>Whether the value has collapsed, or a switch is off its schedule.</summary>
    public bool IsOutage { get; set; }

    /// <summary>Whether the rules let this deviation raise an alarm.</summary>
    public bool IsReportable { get; set; }

    public Treatment Treatment { get; set; }

    public readonly double Error => Value - Forecast.Expected;
}
