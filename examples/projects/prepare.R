#!/usr/bin/env Rscript
# Writes the public data of the tutorials (docs/tutorials) as CSV files into the current folder.
# Needs the R packages nycflights13 and survival; their help pages credit the sources.
save_csv <- function(rows, name) write.csv(rows, name, row.names = FALSE, na = "")
in_utc <- function(times) format(times, "%Y-%m-%dT%H:%M:%SZ", tz = "UTC")
yes_no <- function(condition) ifelse(condition, "yes", "no")

# Flights from New York in 2013. Only columns that are known before departure are kept; a cancelled or diverted flight counts as late.
all_flights <- as.data.frame(nycflights13::flights)
flights <- all_flights[c("time_hour", "carrier", "tailnum", "origin", "dest", "distance", "sched_dep_time", "sched_arr_time")]
flights$time_hour <- in_utc(flights$time_hour)
flights$late <- yes_no(is.na(all_flights$arr_delay) | all_flights$arr_delay > 15)
save_csv(flights[all_flights$month <= 10, ], "flights.csv")
save_csv(flights[all_flights$month > 10, ], "flights-later.csv")

dir.create("months", showWarnings = FALSE)
for (month in 11:12) save_csv(flights[all_flights$month == month, ], sprintf("months/2013-%02d.csv", month))

# A planted fault for continuous training to hold back: December's flights again, dated a month later, with distances in kilometres.
faulty <- flights[all_flights$month == 12, ]
faulty$time_hour <- in_utc(all_flights$time_hour[all_flights$month == 12] + 31 * 86400)
faulty$distance <- round(faulty$distance * 1.609344)
save_csv(faulty, "kilometres.csv")

weather <- as.data.frame(nycflights13::weather)
weather$time_hour <- in_utc(weather$time_hour)
save_csv(weather[setdiff(names(weather), c("year", "month", "day", "hour"))], "weather.csv")
save_csv(as.data.frame(nycflights13::planes), "planes.csv")

# Clinic visits of patients with primary biliary cholangitis. The label is death within two years of the visit; visits with a
# shorter follow-up have none. The quarter of the patients with the highest case numbers is held back.
trial <- survival::pbcseq
trial$remaining <- trial$futime - trial$day
trial <- trial[trial$status == 2 | trial$remaining >= 730, ]
visits <- trial[setdiff(names(trial), c("futime", "status", "remaining"))]
names(visits)[1] <- "patient"
visits$died <- yes_no(trial$status == 2 & trial$remaining < 730)
save_csv(visits[visits$patient <= 234, ], "visits.csv")
save_csv(visits[visits$patient > 234, ], "visits-later.csv")

# Blood samples of a population study. The label is death within two years; people who left the study earlier have none.
people <- survival::flchain
people <- people[people$death == 1 | people$futime >= 730, ]
samples <- people[c("age", "sex", "kappa", "lambda", "creatinine", "mgus")]
samples$follow_up_days <- people$futime
samples$died <- yes_no(people$death == 1 & people$futime < 730)
save_csv(samples[people$sample.yr <= 1997, ], "samples.csv")
save_csv(samples[people$sample.yr > 1997, ], "samples-later.csv")
